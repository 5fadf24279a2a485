package org.asaman.proof.input;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.VerificationCoverage;

/// Checks that each hash of a dependency belongs to a file of its release, under the name that the
/// lock gives it. Otherwise an installer could take bytes that were not verified.
///
/// A mirror may lack files. That leaves them unverified, but contradicts nothing.
///
/// @param otherPlatformWheels locked wheels that the index lacks and that no installer takes here
/// @param surplusHashes nameless hashes that fit no file, while all that the index offers here is
///   listed
record LockHashesAgainstIndexCheck(
    List<UnavailableDistributionFile> unavailableFiles,
    List<String> otherPlatformWheels,
    List<Hash> surplusHashes) {
  /// Fails if the index contradicts the input.
  ///
  /// @param unconfiguredIndex the lock's index if it is not configured; its files may have the same
  ///   names
  static LockHashesAgainstIndexCheck check(
      DependencyToVerify dependency,
      List<DistributionFile> files,
      InstallableWheelNameMatcher nameMatcher,
      Optional<LockedPackageIndex> unconfiguredIndex,
      boolean includesAllPlatforms) {
    List<UnavailableDistributionFile> unavailableFiles = new ArrayList<>();
    List<String> otherPlatformWheels = new ArrayList<>();
    for (LockedFile lockedFile : dependency.files()) {
      String name = lockedFile.name();
      List<Hash> lockedHashes = List.of(lockedFile.hash());
      List<DistributionFile> sameNameFiles =
          files.stream().filter(file -> file.filename().equals(name)).toList();
      boolean isForOtherPlatform = !includesAllPlatforms && nameMatcher.isForOtherPlatform(name);
      if (name.isEmpty()
          || sameNameFiles.stream().anyMatch(file -> file.hasAnyHash(lockedHashes))) {
        continue;
      }
      boolean isRenamed = files.stream().anyMatch(file -> file.hasAnyHash(lockedHashes));
      boolean isReplaced =
          !sameNameFiles.isEmpty()
              && sameNameFiles.stream().noneMatch(file -> file.mayHaveAnyHash(lockedHashes));
      if (isRenamed || (isReplaced && unconfiguredIndex.isEmpty())) {
        throw hashMismatchError(dependency, lockedFile.hash(), name);
      }
      if (isForOtherPlatform) {
        otherPlatformWheels.add(name);
      } else {
        unavailableFiles.add(
            new UnavailableDistributionFile(name, lockedHashes, unconfiguredIndex));
      }
    }
    List<Hash> unmatchedHashes = findUnmatchedHashes(dependency, files);
    if (!unmatchedHashes.isEmpty()) {
      if (unconfiguredIndex.isEmpty()
          && (hasOnlyUnlockedFiles(files, dependency)
              || hasOnlyUnlockedFiles(
                  files.stream().filter(nameMatcher::isInstallable).toList(), dependency))) {
        throw hashMismatchError(dependency, unmatchedHashes.getFirst(), "file of it");
      }
      if (!includesAllPlatforms
          && unconfiguredIndex.isEmpty()
          && locksAllInstallableFiles(dependency, files, nameMatcher)) {
        return new LockHashesAgainstIndexCheck(
            unavailableFiles, otherPlatformWheels, unmatchedHashes);
      }
      unavailableFiles.add(new UnavailableDistributionFile("", unmatchedHashes, unconfiguredIndex));
    }
    return new LockHashesAgainstIndexCheck(unavailableFiles, otherPlatformWheels, List.of());
  }

  /// An offered file that is not listed may have replaced the one with the unexplained hash.
  private static boolean locksAllInstallableFiles(
      DependencyToVerify dependency,
      List<DistributionFile> files,
      InstallableWheelNameMatcher nameMatcher) {
    List<DistributionFile> wheels = files.stream().filter(nameMatcher::isInstallable).toList();
    return !wheels.isEmpty()
        && wheels.stream().allMatch(wheel -> wheel.hasAnyHash(dependency.hashes()))
        && !hasOnlyUnlockedFiles(
            files.stream().filter(file -> !file.isWheel()).toList(), dependency);
  }

  Stream<VerificationCoverage.SkippedItem> listSkippedFiles(Release release) {
    return Stream.concat(
        otherPlatformWheels.stream()
            .map(name ->
                new VerificationCoverage.SkippedItem(
                    VerificationCoverage.SkipReason.PLATFORM, name)),
        surplusHashes.stream()
            .map(hash ->
                new VerificationCoverage.SkippedItem(
                    VerificationCoverage.SkipReason.HASH, release.displayName() + " " + hash)));
  }

  /// The hashes without a file name that none of the files is known to have.
  static List<Hash> findUnmatchedHashes(
      DependencyToVerify dependency, List<DistributionFile> files) {
    Set<Hash> matchedHashes = new HashSet<>();
    files.forEach(file -> matchedHashes.addAll(file.hashes()));
    dependency.files().stream()
        .filter(file -> !file.name().isEmpty())
        .forEach(file -> matchedHashes.add(file.hash()));
    return dependency.hashes().stream().filter(hash -> !matchedHashes.contains(hash)).toList();
  }

  private static boolean hasOnlyUnlockedFiles(
      List<DistributionFile> files, DependencyToVerify dependency) {
    return !files.isEmpty()
        && files.stream().noneMatch(file -> file.hasAnyHash(dependency.hashes()));
  }

  private static AsamanException hashMismatchError(
      DependencyToVerify dependency, Hash hash, String fileDescription) {
    String message =
        "is listed with "
            + hash
            + ", which the index has for no "
            + fileDescription
            + "; do not install it";
    return AsamanException.badWheel(dependency.release().displayName(), message);
  }
}
