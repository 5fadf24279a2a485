package org.asaman.host.index;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Release;

/// A release with a file that is marked as yanked on the index (PEP 592).
///
/// @param reason the publisher's explanation, which may be empty
public record YankedRelease(Release release, String reason) {
  private static final int MAX_REASON_LENGTH = 200;

  /// Returns the release if one of `files`, which come from the index, is yanked.
  public static Optional<YankedRelease> find(Release release, Stream<DistributionFile> files) {
    return files
        .flatMap(file -> file.yanked().stream())
        .findFirst()
        .map(reason -> new YankedRelease(release, reason));
  }

  /// Returns the warning for a yanked release in the application's lock or requirements file.
  public Message asDependency() {
    return describe()
        .withHints(Hint.of("update your lock file or requirements to another version"));
  }

  /// Returns the warning for a yanked release that a build lock pins.
  public Message asPinIn(Path lockFile) {
    return describe().at(lockFile).withHints(upgradeHint());
  }

  public Hint upgradeHint() {
    return SyncedProjectHints.syncOrLock(
        "to lock another version, run", "--upgrade", release.name().value());
  }

  /// Returns the line that quotes the reason, or no line if there is none.
  public List<String> details() {
    return reason.isBlank()
        ? List.of()
        : List.of("reason: " + DisplayTextSanitizer.truncate(reason, MAX_REASON_LENGTH));
  }

  private Message describe() {
    return Message.of(release.displayName() + ": the index has yanked this release")
        .withDetails(details());
  }
}
