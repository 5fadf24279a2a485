package org.asaman.engine.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.lock.file.BundledLibraries;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.sbom.UpstreamProject;

/// Decides which builds `--upgrade NAME` affects when NAME is a conda-forge package. A library is
/// upgraded only in builds whose wheel bundles it, and a tool in every build that pins it.
///
/// @param sharedToolchain the packages that all builds get. They are not upgraded; a build
///   overrides one with its own newer pin
public record CondaUpgradeScope(
    Set<ProjectName> names, BundledLibraries bundledLibraries, PinnedToolchain sharedToolchain) {
  /// Returns true if the upgrade may change this package's pins. If the package has no wheel yet,
  /// any pinned library is assumed to be bundled, since only its source could rule that out.
  public boolean mayChange(LockedPackage lockedPackage) {
    return names.stream()
        .anyMatch(name -> !packagesToUpgrade(name, lockedPackage, Optional.empty()).isEmpty());
  }

  /// Returns the libraries bundled in the package's current wheel, or no value if there is no wheel
  /// yet. A build tool's wheel is not shipped, so it is treated as bundling nothing.
  Optional<Set<String>> librariesBundledBy(LockedPackage lockedPackage) {
    return lockedPackage.requested()
        ? bundledLibraries.find(
            lockedPackage.release().name(),
            LockedInterpreter.hermetic(sharedToolchain.spec().target()))
        : Optional.of(Set.of());
  }

  /// Returns the conda packages of this build that `--upgrade name` applies to. A library is
  /// upgraded together with its header package.
  ///
  /// @param linkedLibraries the libraries that the source requires, assumed to be bundled if there
  ///   is no wheel to inspect
  List<CondaPackage> packagesToUpgrade(
      ProjectName name, LockedPackage lockedPackage, Optional<Set<String>> linkedLibraries) {
    if (lockedPackage.pins().packages().isEmpty()) {
      return List.of();
    }
    if (!bundledLibraries.isLibrary(name)) {
      return lockedPackage.pins().packages().stream()
          .filter(pin -> pin.hasNameIn(Set.of(name)))
          .toList();
    }
    List<CondaPackage> libraryPackages = packagesOf(name, lockedPackage);
    boolean isBundled =
        librariesBundledBy(lockedPackage)
            .or(() -> linkedLibraries)
            .map(bundledNames ->
                libraryPackages.stream().map(CondaPackage::name).anyMatch(bundledNames::contains))
            .orElse(true);
    return isBundled ? libraryPackages : List.of();
  }

  /// Returns the build's conda packages that belong to `library`, for the target platform.
  List<CondaPackage> packagesOf(ProjectName library, LockedPackage lockedPackage) {
    return sharedToolchain
        .with(lockedPackage.pins())
        .packagesFor(sharedToolchain.spec().platform())
        .stream()
        .filter(pin -> UpstreamProject.matchesPackage(library, pin.name()))
        .toList();
  }
}
