package org.asaman.engine.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.lock.file.BundledLibraryFinder;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.sbom.NativeLibraryProject;

/// Decides which builds `--upgrade NAME` affects when NAME is a conda-forge package.
///
/// A library such as `libxml2` is upgraded only for the wheels that bundle it. A tool such as a
/// compiler is upgraded in every build that uses it.
///
/// @param sharedToolchain the conda packages that all builds share. An upgrade never changes this
///   set, but overrides a package's version in each affected build
public record CondaUpgradeScope(
    Set<ProjectName> names,
    BundledLibraryFinder bundledLibraries,
    PinnedToolchain sharedToolchain) {
  /// Returns true if the upgrade may change the conda packages pinned for this package's build.
  ///
  /// A library is upgraded only for wheels that bundle it. A wheel that is not built yet is assumed
  /// to bundle all of its pinned libraries.
  public boolean mayChange(LockedPackage lockedPackage) {
    return names.stream()
        .anyMatch(name -> !packagesToUpgrade(name, lockedPackage, Optional.empty()).isEmpty());
  }

  /// Returns the libraries bundled in the package's wheel, or `Optional.empty()` if the wheel is
  /// not built yet.
  ///
  /// A package used only as a build tool is treated as bundling nothing, because its wheel is never
  /// shipped.
  Optional<Set<String>> librariesBundledBy(LockedPackage lockedPackage) {
    return lockedPackage.requested()
        ? bundledLibraries.find(
            lockedPackage.release().name(),
            LockedInterpreter.hermetic(sharedToolchain.spec().target()))
        : Optional.of(Set.of());
  }

  /// Returns the conda packages that `--upgrade NAME` changes in this build, such as `libxml2` and
  /// `libxml2-devel`. A library is upgraded only if the wheel bundles it.
  ///
  /// @param linkedLibraries the libraries that the wheel is expected to bundle; used if the wheel
  ///   is not built yet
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

  /// Returns the pinned conda packages that make up `library`, such as `libxml2` and
  /// `libxml2-devel`.
  List<CondaPackage> packagesOf(ProjectName library, LockedPackage lockedPackage) {
    return sharedToolchain
        .with(lockedPackage.pins())
        .packagesFor(sharedToolchain.spec().platform())
        .stream()
        .filter(pin -> NativeLibraryProject.matchesPackage(library, pin.name()))
        .toList();
  }
}
