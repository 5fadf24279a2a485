package org.asaman.check.input;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;

/// The result of looking up a dependency's locked hashes on the package index.
///
/// @param unavailableFiles the files to verify that are missing from the index
/// @param otherPlatformWheels the wheels for other platforms that are missing from the index
/// @param surplusHashes the locked hashes left over after all installable wheels were matched;
///   reported as a warning
record LockFileHashCheck(
    List<UnavailableDistributionFile> unavailableFiles,
    List<String> otherPlatformWheels,
    List<Hash> surplusHashes) {
  /// Compares a dependency's locked hashes with the files on the index. Throws if a locked file
  /// appears to have been replaced or renamed.
  ///
  /// @param unconfiguredIndex present if the lock file takes the dependency from an index that
  ///   asaman is not configured to search
  static LockFileHashCheck check(
      DependencyToVerify dependency,
      List<DistributionFile> indexFiles,
      InstallableWheelNameMatcher nameMatcher,
      Optional<LockedPackageIndex> unconfiguredIndex,
      boolean includesAllPlatforms) {
    List<UnavailableDistributionFile> unavailableFiles = new ArrayList<>();
    List<String> otherPlatformWheels = new ArrayList<>();
    for (LockedFile lockedFile : dependency.files()) {
      String name = lockedFile.name();
      List<Hash> lockedHashes = List.of(lockedFile.hash());
      List<DistributionFile> sameNameFiles =
          indexFiles.stream().filter(file -> file.filename().equals(name)).toList();
      boolean isForOtherPlatform = !includesAllPlatforms && nameMatcher.isForOtherPlatform(name);
      if (name.isEmpty()
          || sameNameFiles.stream().anyMatch(file -> file.hasAnyHash(lockedHashes))) {
        continue;
      }
      boolean isRenamed = indexFiles.stream().anyMatch(file -> file.hasAnyHash(lockedHashes));
      boolean isReplaced =
          !sameNameFiles.isEmpty()
              && sameNameFiles.stream().noneMatch(file -> file.mayHaveAnyHash(lockedHashes));
      // If the lock file names an unconfigured index, a different hash is no error, because
      // `indexFiles` come from another index.
      if (isRenamed || (isReplaced && unconfiguredIndex.isEmpty())) {
        throw createHashMismatchError(dependency, lockedFile.hash(), Optional.of(name));
      }
      if (isForOtherPlatform) {
        otherPlatformWheels.add(name);
      } else {
        // Report a missing file as unverified and not as a mismatch, because mirrors may be
        // incomplete.
        unavailableFiles.add(
            new UnavailableDistributionFile(name, lockedHashes, unconfiguredIndex));
      }
    }
    // An unmatched hash would let an installer accept a file that was never verified.
    List<Hash> unmatchedHashes = findUnmatchedBareHashes(dependency, indexFiles);
    if (!unmatchedHashes.isEmpty()) {
      if (unconfiguredIndex.isEmpty()
          && (hasOnlyUnlockedFiles(indexFiles, dependency)
              || hasOnlyUnlockedFiles(
                  indexFiles.stream().filter(nameMatcher::isInstallable).toList(), dependency))) {
        throw createHashMismatchError(dependency, unmatchedHashes.getFirst(), Optional.empty());
      }
      if (!includesAllPlatforms
          && unconfiguredIndex.isEmpty()
          && locksAllInstallableFiles(dependency, indexFiles, nameMatcher)) {
        return new LockFileHashCheck(unavailableFiles, otherPlatformWheels, unmatchedHashes);
      }
      unavailableFiles.add(new UnavailableDistributionFile("", unmatchedHashes, unconfiguredIndex));
    }
    return new LockFileHashCheck(unavailableFiles, otherPlatformWheels, List.of());
  }

  /// Returns true if the lock file has a hash for every installable wheel on the index, and for the
  /// sdist if there is one. Returns false if no wheel is installable.
  private static boolean locksAllInstallableFiles(
      DependencyToVerify dependency,
      List<DistributionFile> files,
      InstallableWheelNameMatcher nameMatcher) {
    // A file on the index whose hash is not locked may have replaced a locked file.
    List<DistributionFile> wheels = files.stream().filter(nameMatcher::isInstallable).toList();
    return !wheels.isEmpty()
        && wheels.stream().allMatch(wheel -> wheel.hasAnyHash(dependency.hashes()))
        && !hasOnlyUnlockedFiles(
            files.stream().filter(file -> !file.isWheel()).toList(), dependency);
  }

  Stream<VerificationScope.SkippedItem> listSkippedFiles(Release release) {
    return Stream.concat(
        otherPlatformWheels.stream()
            .map(name ->
                new VerificationScope.SkippedItem(VerificationScope.SkipReason.PLATFORM, name)),
        surplusHashes.stream()
            .map(hash ->
                new VerificationScope.SkippedItem(
                    VerificationScope.SkipReason.HASH, release.displayName() + " " + hash)));
  }

  /// Returns the dependency's bare hashes, such as `--hash` values in `requirements.txt`, that
  /// match none of `files`.
  static List<Hash> findUnmatchedBareHashes(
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

  private static AsamanException createHashMismatchError(
      DependencyToVerify dependency, Hash hash, Optional<String> fileName) {
    String message =
        "is listed with "
            + hash
            + ", which the index has for no "
            + fileName.orElse("file of it")
            + "; do not install it";
    String releaseName = dependency.release().displayName();
    Message explanation =
        Message.of("hash mismatch for " + releaseName)
            .withCause(
                "the index has no "
                    + fileName.orElse("file of this version")
                    + " with the locked hash")
            .withDetail("locked: " + hash)
            .withHints(
                Hint.of("do not install it until you know if your lock file or the index changed"),
                Hint.of("to see who locked this hash, run `git blame` on your lock file"));
    return new AsamanException(
        new Problem.BadWheel(releaseName, "", message, Optional.of(explanation)));
  }
}
