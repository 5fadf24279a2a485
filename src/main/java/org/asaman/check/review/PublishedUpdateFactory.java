package org.asaman.check.review;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.update.HiddenRequirementFinder;
import org.asaman.check.update.PackageHistory;
import org.asaman.check.update.PackageUpdate;
import org.asaman.check.update.UpdateBuild;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;

/// Downloads a wheel or sdist that was added to a lock file, and creates the [PackageUpdate] that
/// `UpdateCheck` takes as input.
///
/// @param replaced the package's entry in the previous lock file, if it had one
record PublishedUpdateFactory(
    InstallableWheelFinder finder,
    DependencyToVerify dependency,
    Optional<DependencyToVerify> replaced,
    Optional<PackageHistory.NewPin> newPin) {

  PackageUpdate ofWheel(WheelToVerify.Published wheel, PackageUpdate.OtherFiles otherFiles) {
    return new PackageUpdate(
        wheel.name(),
        finder.store().verifiedPath(fetcher().download(wheel)),
        PackageUpdate.WheelOrigin.PUBLISHED,
        fetcher().findSdistOrWheel(wheel),
        dependency.hashes(),
        PackageHistory.withoutComments(
                replaced.map(
                    old -> toReplaced(old, Optional.of(wheel).filter(finder::isForOtherPlatform))))
            .withNewPin(newPin),
        UpdateBuild.NONE,
        HiddenRequirementFinder.NONE,
        otherFiles);
  }

  /// Downloads an sdist that an installer would build, and describes it as an update.
  ///
  /// @param trustsOldSdist true to tolerate differences from the Git commit that the previous
  ///   release's sdist already had
  PackageUpdate ofSdist(
      DistributionFile sdist, boolean trustsOldSdist, PackageUpdate.OtherFiles otherFiles) {
    Release release = dependency.release();
    WheelName name =
        WheelName.parse(
            release.name().value().replace('-', '_')
                + "-"
                + release.version()
                + "-py3-none-any.whl");
    return new PackageUpdate(
        name,
        finder.store().verifiedPath(fetcher().findOrDownload(release.name(), sdist)),
        PackageUpdate.WheelOrigin.UNBUILT,
        sdist,
        dependency.hashes(),
        new PackageHistory(
            replaced.map(old -> toReplaced(old, Optional.empty())),
            Optional.empty(),
            /* writesComment= */ false,
            trustsOldSdist,
            /* reachedHosts= */ Optional.empty(),
            newPin),
        UpdateBuild.NONE,
        HiddenRequirementFinder.NONE,
        otherFiles);
  }

  /// Describes the previous release, with the wheels to compare the update with. Its wheels for
  /// other platforms were never checked, so they are used only if `otherPlatformWheel` is present.
  ///
  /// @param otherPlatformWheel the update's wheel, if this machine cannot install it
  private PackageHistory.Replaced toReplaced(
      DependencyToVerify old, Optional<WheelToVerify.Published> otherPlatformWheel) {
    Set<Hash> wheels = new LinkedHashSet<>();
    if (!old.hashes().isEmpty()) {
      ExceptionTranslator.tryGetUnlessTransient(() -> finder.select(old)).stream()
          .flatMap(selection -> selection.wheels().stream())
          .filter(wheel -> otherPlatformWheel.isPresent() || !finder.isForOtherPlatform(wheel))
          .forEach(wheel -> wheels.add(Hash.sha256(wheel.sha256())));
      finder.indexClient().listFilesFromAllIndexes(old.release().name()).stream()
          .filter(file -> file.belongsTo(old.release()))
          .filter(file -> otherPlatformWheel.filter(update -> shareTag(file, update)).isPresent())
          .forEach(file -> wheels.addAll(file.hashes()));
      wheels.retainAll(old.hashes());
    }
    return PackageHistory.Replaced.ofLock(old.release(), old.hashes(), List.copyOf(wheels));
  }

  private PublishedDistributionFetcher fetcher() {
    return new PublishedDistributionFetcher(finder.store(), finder.indexClient());
  }

  private static boolean shareTag(DistributionFile file, WheelToVerify.Published wheel) {
    return WheelName.tryParse(file.filename())
        .filter(name -> !Collections.disjoint(name.tags(), wheel.name().tags()))
        .isPresent();
  }
}
