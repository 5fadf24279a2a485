package org.asaman.rebuild.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.compare.diff.ChangedFileFinder;
import org.asaman.check.compare.diff.ChangedFiles;
import org.asaman.check.input.LockedReleaseFinder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.ReleaseFiles;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;

/// Compares two releases for `asaman diff`: downloads one wheel or sdist of each, and lists the
/// changed lines. Never runs code from the package.
///
/// @param request the project's lock or requirements files, and the index options
public record ReleaseComparer(
    WheelBuildService buildService, BuildRequest request, ProgressListener listener) {
  /// One of the two things that `asaman diff` compares: a release on the index, or a local file.
  public sealed interface Side {
    record Published(Release release) implements Side {}

    record OnDisk(Path file) implements Side {}
  }

  /// The diff between the two wheels or sdists that were compared.
  ///
  /// @param notes messages for the user, which say whether each release is in a lock file and which
  ///   of its files were not compared
  public record Result(
      String leftName, String rightName, List<String> notes, ChangedFiles changes) {}

  private record Archive(Path file, String name, List<String> notes) {}

  public Result compare(Side left, Side right) throws InterruptedException {
    try (WheelBuildService.RebuildSession session =
        buildService.openRebuildSession(
            request,
            LockedReleaseFinder.ALL_GROUPS_AND_EXTRAS,
            VerificationPythonFinder.Scope.TARGET_OR_DEFAULT,
            listener)) {
      LockedReleaseFinder locks =
          new LockedReleaseFinder(
              request.requirements(), buildService.environment(), buildService.store());
      Function<Release, ReleaseFiles> fileLister =
          release ->
              new ReleaseFiles(
                  release,
                  locks.find(release),
                  new PublishedDistributionFetcher(buildService.store(), session.index()),
                  new BestWheelSelector(session.python()::tags));
      if (left instanceof Side.Published(Release oldRelease)
          && right instanceof Side.Published(Release newRelease)) {
        ReleaseFiles oldFiles = fileLister.apply(oldRelease);
        ReleaseFiles newFiles = fileLister.apply(newRelease);
        DistributionFile newFile = newFiles.chooseToCompareWith(oldFiles);
        return compare(
            download(oldFiles, oldFiles.chooseReplacedBy(newFile)), download(newFiles, newFile));
      }
      return compare(resolve(left, right, fileLister), resolve(right, left, fileLister));
    }
  }

  private static Result compare(Archive left, Archive right) {
    List<String> notes = new ArrayList<>(left.notes());
    notes.addAll(right.notes());
    if (left.name().endsWith(".whl") != right.name().endsWith(".whl")) {
      notes.add("a wheel is compared with an sdist, so unchanged files may seem added or removed");
    }
    return new Result(
        left.name(),
        right.name(),
        notes.stream().distinct().toList(),
        ChangedFileFinder.find(left.file(), right.file()));
  }

  /// Returns the archive for `side`. If `side` is a release on the index, `otherSide` must be a
  /// local file, and this downloads the release's wheel or sdist that is most similar to that file.
  private static Archive resolve(
      Side side, Side otherSide, Function<Release, ReleaseFiles> fileLister) {
    return switch (side) {
      case Side.OnDisk(Path file) -> new Archive(file, file.toString(), List.of());
      case Side.Published(Release release) -> {
        String otherName = String.valueOf(((Side.OnDisk) otherSide).file().getFileName());
        ReleaseFiles lockedFiles = fileLister.apply(release);
        ReleaseFiles files =
            otherName.endsWith(".whl") ? lockedFiles.orUnlockedWheels() : lockedFiles;
        yield download(files, files.chooseLike(otherName));
      }
    };
  }

  private static Archive download(ReleaseFiles files, DistributionFile file) {
    String origin =
        files
            .lockLocation()
            .map(location -> " is locked in " + location)
            .orElse(" has no locked hash");
    String otherFiles =
        files.count() > 1
            ? "; not compared: " + ProblemFormatter.pluralize(files.count() - 1L, "other file")
            : "";
    List<String> notes = new ArrayList<>(List.of(files.release() + origin + otherFiles));
    files
        .findInstallableWheel()
        .filter(wheel -> !wheel.equals(file))
        .ifPresent(wheel ->
            notes.add("an installer takes " + wheel.filename() + ", which was not compared"));
    return new Archive(files.download(file), file.filename(), notes);
  }
}
