package org.asaman.check.update;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.asaman.check.input.SdistUse;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;

/// A wheel that a project is about to install in place of an earlier one, or for the first time.
///
/// @param source the release's sdist, or its wheel if it has no sdist
/// @param lockedHashes all hashes that the lock has for the release, for any platform
/// @param hiddenRequirements finds new packages that the index's metadata requires, but the wheel
///   does not
/// @param otherFiles the release's other files that the lock file allows an installer to use
public record PackageUpdate(
    WheelName name,
    Path wheel,
    WheelOrigin origin,
    DistributionFile source,
    List<Hash> lockedHashes,
    PackageHistory history,
    UpdateBuild build,
    HiddenRequirementFinder hiddenRequirements,
    OtherFiles otherFiles) {
  /// The time within which a malicious release is usually found and removed. A project's first sync
  /// checks only releases younger than this. A release that precedes an update by less than this
  /// may come from the same attacker, so it is not trusted for comparison unless the project has
  /// locked its hashes.
  static final Duration REVIEW_PERIOD = Duration.ofDays(14);

  /// What is known about how the wheel relates to its sdist.
  public enum WheelOrigin {
    /// asaman built the wheel from the sdist.
    BUILT,
    /// The wheel comes from the index, so it may contain files that the sdist lacks.
    PUBLISHED,

    /// The update is an sdist that an installer will build later. `wheel` is then the path of the
    /// sdist, and `name` is a made-up name for a pure wheel.
    UNBUILT
  }

  /// The locked files of a release, other than the wheels that are checked.
  ///
  /// @param unreadWheels the names of the wheels that the lock file allows, but that are not
  ///   checked
  /// @param missingHashes the locked hashes for which the index has no file
  public record OtherFiles(
      SdistUse sdistUse, List<String> unreadWheels, List<String> missingHashes) {
    public static final OtherFiles NONE = new OtherFiles(SdistUse.NONE, List.of(), List.of());
  }

  /// Returns the name of the archive at [#wheel].
  String fileName() {
    return origin == WheelOrigin.UNBUILT ? source.filename() : name.fileName();
  }

  /// Returns the index's entry for the published file that gets installed or built. It has an
  /// upload time of its own, because a wheel may be added to an old release.
  DistributionFile findOnIndex(PackageIndexClient index) {
    return ExceptionTranslator.tryFind(() ->
            index.listFilesFromAllIndexes(name.name()).stream()
                .filter(
                    file -> origin == WheelOrigin.PUBLISHED && file.filename().equals(fileName()))
                .findFirst())
        .orElse(source);
  }

  boolean ignoresSdist() {
    return otherFiles.sdistUse() == SdistUse.IGNORED;
  }

  /// Whether the file was uploaded within the last two weeks.
  public static boolean isRecent(DistributionFile file, Instant now) {
    return file.uploadTime().filter(now.minus(REVIEW_PERIOD)::isBefore).isPresent();
  }

  public Release release() {
    return source
        .version(name.name())
        .map(version -> new Release(name.name(), version))
        .orElse(name.release());
  }
}
