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
/// @param otherPlatforms locked wheels that the index lacks and that no installer takes here
/// @param spare nameless hashes that fit no file, while all that the index offers here is listed
record LockHashesAgainstIndexCheck(
    List<UnavailableDistributionFile> missing, List<String> otherPlatforms, List<Hash> spare) {
  /// Fails if the index contradicts the input.
  ///
  /// @param elsewhere the lock's index if it is not configured; its files may have the same names
  static LockHashesAgainstIndexCheck of(
      DependencyToVerify dependency,
      List<DistributionFile> files,
      InstallableWheelNameMatcher names,
      Optional<LockedPackageIndex> elsewhere,
      boolean allPlatforms) {
    List<UnavailableDistributionFile> missing = new ArrayList<>();
    List<String> otherPlatforms = new ArrayList<>();
    for (LockedFile locked : dependency.files()) {
      String name = locked.name();
      List<Hash> hash = List.of(locked.hash());
      List<DistributionFile> named =
          files.stream().filter(file -> file.filename().equals(name)).toList();
      boolean otherPlatform = !allPlatforms && names.isForOtherPlatform(name);
      if (name.isEmpty() || named.stream().anyMatch(file -> file.hasAnyHash(hash))) {
        continue;
      }
      boolean renamed = files.stream().anyMatch(file -> file.hasAnyHash(hash));
      boolean replaced =
          !named.isEmpty() && named.stream().noneMatch(file -> file.mayHaveAnyHash(hash));
      if (renamed || (replaced && elsewhere.isEmpty())) {
        throw contradiction(dependency, locked.hash(), name);
      }
      if (otherPlatform) {
        otherPlatforms.add(name);
      } else {
        missing.add(new UnavailableDistributionFile(name, hash, elsewhere));
      }
    }
    List<Hash> unexplained = unexplained(dependency, files);
    if (!unexplained.isEmpty()) {
      if (elsewhere.isEmpty()
          && (noneListed(files, dependency)
              || noneListed(files.stream().filter(names::isInstallable).toList(), dependency))) {
        throw contradiction(dependency, unexplained.getFirst(), "file of it");
      }
      if (!allPlatforms && elsewhere.isEmpty() && listsAllOffered(dependency, files, names)) {
        return new LockHashesAgainstIndexCheck(missing, otherPlatforms, unexplained);
      }
      missing.add(new UnavailableDistributionFile("", unexplained, elsewhere));
    }
    return new LockHashesAgainstIndexCheck(missing, otherPlatforms, List.of());
  }

  /// An offered file that is not listed may have replaced the one with the unexplained hash.
  private static boolean listsAllOffered(
      DependencyToVerify dependency,
      List<DistributionFile> files,
      InstallableWheelNameMatcher names) {
    List<DistributionFile> wheels = files.stream().filter(names::isInstallable).toList();
    return !wheels.isEmpty()
        && wheels.stream().allMatch(wheel -> wheel.hasAnyHash(dependency.hashes()))
        && !noneListed(files.stream().filter(file -> !file.isWheel()).toList(), dependency);
  }

  Stream<VerificationCoverage.LeftOut> leftOut(Release release) {
    return Stream.concat(
        otherPlatforms.stream()
            .map(name ->
                new VerificationCoverage.LeftOut(VerificationCoverage.Reason.PLATFORM, name)),
        spare.stream()
            .map(hash ->
                new VerificationCoverage.LeftOut(
                    VerificationCoverage.Reason.HASH, release.displayName() + " " + hash)));
  }

  /// The hashes without a file name that none of the files is known to have.
  static List<Hash> unexplained(DependencyToVerify dependency, List<DistributionFile> files) {
    Set<Hash> known = new HashSet<>();
    files.forEach(file -> known.addAll(file.hashes()));
    dependency.files().stream()
        .filter(file -> !file.name().isEmpty())
        .forEach(file -> known.add(file.hash()));
    return dependency.hashes().stream().filter(hash -> !known.contains(hash)).toList();
  }

  private static boolean noneListed(List<DistributionFile> files, DependencyToVerify dependency) {
    return !files.isEmpty()
        && files.stream().noneMatch(file -> file.hasAnyHash(dependency.hashes()));
  }

  private static AsamanException contradiction(
      DependencyToVerify dependency, Hash hash, String file) {
    String what =
        "is listed with " + hash + ", which the index has for no " + file + "; do not install it";
    return AsamanException.badWheel(dependency.release().displayName(), what);
  }
}
