package org.asaman.proof.input;

import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.proof.input.InstallableWheelFinder.WheelSelection;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.VerificationScope;

/// Chooses the files of an update that `asaman review` reads.
///
/// A release can have a hundred wheels, so these are the wheels that an installer could take on
/// this machine. A release without such a wheel still gets one file read.
///
/// @param finder finds the wheels for this machine, or for all platforms if the user asks for them
public record UpdateFileSelector(InstallableWheelFinder finder) {
  /// @param sdist present if an installer may build the sdist instead of taking a wheel
  public record Selection(WheelSelection wheels, Optional<DistributionFile> sdist) {}

  /// @param replaced the earlier lock file's entry for the package
  public Selection select(DependencyToVerify update, Optional<DependencyToVerify> replaced) {
    Optional<DependencyToVerify> sameRelease =
        replaced.filter(old -> old.release().equals(update.release()) && !old.hashes().isEmpty());
    if (sameRelease.isPresent()) {
      return selectAddedFiles(update, sameRelease.get());
    }
    WheelSelection wheels = finder.select(update);
    if (!wheels.wheels().isEmpty() || !wheels.missing().isEmpty()) {
      return new Selection(wheels, Optional.empty());
    }
    WheelSelection allWheels = selectForAllPlatforms(update);
    Optional<WheelToVerify.Published> closestWheel =
        allWheels.wheels().stream()
            .max(
                Comparator.comparing((WheelToVerify.Published wheel) ->
                        finder.nameMatcher().hasSupportedPlatform(wheel.name()))
                    .thenComparing(WheelToVerify.Published::filename));
    // An uploader can leave out a wheel, so that installers run the sdist's build script.
    boolean lacksWheel = closestWheel.isEmpty() || replaced.filter(this::hasWheel).isPresent();
    return new Selection(
        allWheels.retain(
            wheel -> closestWheel.equals(Optional.of(wheel)),
            VerificationScope.SkipReason.PLATFORM),
        lacksWheel ? finder.findSdist(update) : Optional.empty());
  }

  /// Selects every file that the lock has gained for an old release, as few releases gain any.
  private Selection selectAddedFiles(DependencyToVerify update, DependencyToVerify old) {
    Predicate<String> isAdded = sha256 -> !old.allows(update.release(), sha256);
    return new Selection(
        selectForAllPlatforms(update)
            .retain(
                wheel -> isAdded.test(wheel.sha256()),
                VerificationScope.SkipReason.UNCHANGED_WHEEL),
        finder
            .findSdist(update)
            .filter(sdist ->
                sdist.sha256().stream().allMatch(isAdded)
                    && (update.hashes().isEmpty() || sdist.hasAnyHash(update.hashes()))));
  }

  private WheelSelection selectForAllPlatforms(DependencyToVerify dependency) {
    return new InstallableWheelFinder(
            finder.store(),
            finder.indexClient(),
            finder.nameMatcher(),
            finder.wheelFilter(),
            /* includesAllPlatforms= */ true)
        .select(dependency);
  }

  /// Returns true if the release is gone, because an uploader can cause that.
  private boolean hasWheel(DependencyToVerify dependency) {
    return ExceptionTranslator.tryGet(() -> finder.select(dependency)).stream()
        .allMatch(selection -> !selection.wheels().isEmpty() || !selection.missing().isEmpty());
  }
}
