package org.asaman.build.toolchain.hermetic;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.lock.file.BundledLibraryFinder;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PinnedToolchain;

/// Decides which builds `--upgrade NAME` affects when NAME is a conda-forge package.
///
/// A library such as `libxml2` is upgraded only for the wheels that bundle it. A tool such as a
/// compiler is upgraded in every build that uses it.
///
/// @param sharedToolchain the conda packages that all builds share. The upgrade does not change
///   this toolchain. Instead, each affected build gets its own pin for the newer version
public record CondaPackageUpgradeFilter(
    Set<ProjectName> names,
    BundledLibraryFinder bundledLibraries,
    PinnedToolchain sharedToolchain) {
  /// Returns true if `--upgrade` may change the compilers or libraries used to build the given
  /// Python package.
  ///
  /// A library is upgraded only if the package's wheel bundles it. If the wheel is not built yet,
  /// this method assumes that the wheel bundles every pinned library.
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

  /// Returns the conda packages to upgrade for `--upgrade NAME`. For example, `--upgrade libxml2`
  /// selects `libxml2` and `libxml2-devel`. A library is skipped if the wheel built from
  /// `lockedPackage` does not bundle it.
  ///
  /// @param expectedLibraries the libraries that this wheel is expected to bundle; used if the
  ///   wheel has not been built yet
  List<CondaPackage> packagesToUpgrade(
      ProjectName name, LockedPackage lockedPackage, Optional<Set<String>> expectedLibraries) {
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
            .or(() -> expectedLibraries)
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
        .filter(pin -> KnownNativeLibrary.matchesPackage(library, pin.name()))
        .toList();
  }
}
