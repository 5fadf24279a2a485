package org.asaman.proof.input;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.input.InstallableWheelFinder.WheelSelection;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.VerificationScope;

/// Chooses the files of an update that `asaman review` reads.
///
/// A release can have a hundred wheels, so these are the wheels that an installer could take on
/// this machine, and the sdist if it could build that. A release without such a wheel still gets
/// one wheel read.
///
/// @param finder finds the wheels for this machine, or for all platforms if the user asks for them
public record UpdateFileSelector(
    InstallableWheelFinder finder, PythonInterpreter python, VerifyTargets.ResolvedInputs inputs) {
  /// The files to read.
  ///
  /// @param sdist present if an installer may build the sdist instead of taking a wheel
  public record Selection(WheelSelection wheels, Optional<DistributionFile> sdist) {}

  /// Selects the files of one update.
  ///
  /// @param replaced the earlier lock file's entry for the package
  public Selection select(DependencyToVerify update, Optional<DependencyToVerify> replaced) {
    Optional<DependencyToVerify> sameRelease =
        replaced.filter(old -> old.release().equals(update.release()) && !old.hashes().isEmpty());
    if (sameRelease.isPresent()) {
      return selectChangedFiles(update, sameRelease.get());
    }
    WheelSelection wheels = finder.selectOrNone(update);
    if (isEmpty(wheels)) {
      wheels = selectClosestWheel(update);
    }
    // An uploader can leave out a wheel, so that installers run the sdist's build script.
    boolean needsWheelHere =
        isInstalledHere(update) || replaced.filter(old -> hasWheel(old, false)).isPresent();
    return new Selection(
        wheels,
        isEmpty(wheels) || isNoBinary(update)
            ? finder.findSdist(update)
            : findSdistToBuild(update, /* onAnyPlatform= */ !needsWheelHere));
  }

  /// Whether the project has built the release's sdist. If not, no review has read that file.
  public boolean buildsSdist(DependencyToVerify old, DependencyToVerify update) {
    return isNoBinary(update) || !hasWheel(old, /* onAnyPlatform= */ !isInstalledHere(update));
  }

  private WheelSelection selectClosestWheel(DependencyToVerify update) {
    WheelSelection allWheels = selectWheels(update, /* onAnyPlatform= */ true);
    Optional<WheelToVerify.Published> closestWheel =
        allWheels.wheels().stream()
            .max(
                Comparator.comparing((WheelToVerify.Published wheel) ->
                        finder.nameMatcher().hasSupportedPlatform(wheel.name()))
                    .thenComparing(WheelToVerify.Published::filename));
    return allWheels.retain(
        wheel -> closestWheel.equals(Optional.of(wheel)), VerificationScope.SkipReason.PLATFORM);
  }

  /// Selects every file that the lock has gained for an old release, as few releases gain any. Also
  /// selects the old sdist if it takes the place of a wheel.
  private Selection selectChangedFiles(DependencyToVerify update, DependencyToVerify old) {
    boolean onAnyPlatform = !isInstalledHere(update);
    if (!update.hashes().isEmpty()
        && old.hashes().containsAll(update.hashes())
        && (namesWheel(update, onAnyPlatform) || buildsSdist(old, update))) {
      return new Selection(WheelSelection.NONE, Optional.empty());
    }
    Predicate<String> isAdded = sha256 -> !old.allows(update.release(), sha256);
    return new Selection(
        selectWheels(update, /* onAnyPlatform= */ true)
            .retain(
                wheel -> isAdded.test(wheel.sha256()) && isLocked(update, wheel),
                VerificationScope.SkipReason.UNCHANGED_WHEEL),
        findLockedSdist(update)
            .filter(sdist -> sdist.sha256().stream().allMatch(isAdded))
            .or(() ->
                findSdistToBuild(update, onAnyPlatform).filter(_ -> !buildsSdist(old, update))));
  }

  /// Returns the locked sdist, unless the lock has a wheel that every installer prefers to it.
  private Optional<DistributionFile> findSdistToBuild(
      DependencyToVerify dependency, boolean onAnyPlatform) {
    List<String> wheelNames =
        selectWheels(dependency, onAnyPlatform).wheels().stream()
            .filter(wheel -> isLocked(dependency, wheel))
            .map(WheelToVerify.Published::filename)
            .toList();
    return findLockedSdist(dependency)
        .filter(sdist ->
            finder.indexClient().listFilesFromAllIndexes(dependency.release().name()).stream()
                .filter(file -> wheelNames.contains(file.filename()))
                .allMatch(wheel ->
                    (wheel.yanked().isPresent() && sdist.yanked().isEmpty())
                        || (!allowsPython(wheel) && allowsPython(sdist))));
  }

  private Optional<DistributionFile> findLockedSdist(DependencyToVerify dependency) {
    return finder
        .findSdist(dependency)
        .filter(sdist -> dependency.hashes().isEmpty() || sdist.hasAnyHash(dependency.hashes()));
  }

  private boolean allowsPython(DistributionFile file) {
    return file.requiresPython().stream()
        .allMatch(text -> SdistFinder.allowsPython(text, Version.parse(python.version())));
  }

  /// The finder also returns the wheels that were uploaded after the release was locked. A lock
  /// with other hashes than SHA-256 counts as allowing them.
  private static boolean isLocked(DependencyToVerify dependency, WheelToVerify.Published wheel) {
    return dependency.allows(dependency.release(), wheel.sha256())
        || dependency.hashes().stream().anyMatch(hash -> !hash.algorithm().equals("sha256"));
  }

  private boolean isInstalledHere(DependencyToVerify dependency) {
    return !inputs.otherPlatformReleases().contains(dependency.release());
  }

  private boolean isNoBinary(DependencyToVerify dependency) {
    return inputs.noBinaryProjects().contains(dependency.release().name());
  }

  private WheelSelection selectWheels(DependencyToVerify dependency, boolean onAnyPlatform) {
    return new InstallableWheelFinder(
            finder.store(),
            finder.indexClient(),
            finder.nameMatcher(),
            finder.wheelFilter(),
            onAnyPlatform)
        .selectOrNone(dependency);
  }

  /// Returns true if the release is gone, because an uploader can cause that.
  private boolean hasWheel(DependencyToVerify dependency, boolean onAnyPlatform) {
    return namesWheel(dependency, onAnyPlatform)
        || ExceptionTranslator.tryGet(() -> selectWheels(dependency, onAnyPlatform)).stream()
            .noneMatch(UpdateFileSelector::isEmpty);
  }

  private boolean namesWheel(DependencyToVerify dependency, boolean onAnyPlatform) {
    return dependency.files().stream()
        .map(LockedFile::name)
        .filter(name -> name.endsWith(".whl"))
        .anyMatch(name -> onAnyPlatform || !finder.nameMatcher().isForOtherPlatform(name));
  }

  private static boolean isEmpty(WheelSelection selection) {
    return selection.wheels().isEmpty() && selection.missing().isEmpty();
  }
}
