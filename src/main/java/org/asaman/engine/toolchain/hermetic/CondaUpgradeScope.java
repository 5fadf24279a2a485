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

/// Decides which builds `--upgrade NAME` changes if NAME is a package of conda-forge. A library
/// moves only where the wheel bundles it. A tool moves wherever a build pins it.
///
/// @param shared the packages that all builds get. They stay, and a build pins a newer one over
///   them
public record CondaUpgradeScope(
    Set<ProjectName> names, BundledLibraries wheels, PinnedToolchain shared) {
  /// Whether it may change the pins of this package. Without its wheel, only its source can tell.
  public boolean mayChange(LockedPackage entry) {
    return names.stream().anyMatch(name -> !toMove(name, entry, Optional.empty()).isEmpty());
  }

  /// Returns the libraries in the package's present wheel; empty if it has none yet. The wheel of a
  /// build tool is not shipped, so its libraries do not count.
  Optional<Set<String>> bundledBy(LockedPackage entry) {
    return entry.requested()
        ? wheels.of(entry.release().name(), LockedInterpreter.hermetic(shared.spec().target()))
        : Optional.of(Set.of());
  }

  /// Returns the packages in this build that one name moves. A library moves together with its
  /// headers.
  ///
  /// @param linked the libraries that the source asks for, which stand in for those of a missing
  ///   wheel
  List<CondaPackage> toMove(ProjectName name, LockedPackage entry, Optional<Set<String>> linked) {
    if (entry.pins().packages().isEmpty()) {
      return List.of();
    }
    if (!wheels.isLibrary(name)) {
      return entry.pins().packages().stream().filter(pin -> pin.isAmong(Set.of(name))).toList();
    }
    List<CondaPackage> library = packagesOf(name, entry);
    boolean isBundled =
        bundledBy(entry)
            .or(() -> linked)
            .map(bundled -> library.stream().map(CondaPackage::name).anyMatch(bundled::contains))
            .orElse(true);
    return isBundled ? library : List.of();
  }

  /// Returns the packages of one library in this build, for the platform of its wheel.
  List<CondaPackage> packagesOf(ProjectName library, LockedPackage entry) {
    return shared.with(entry.pins()).on(shared.spec().platform()).stream()
        .filter(pin -> UpstreamProject.isMeant(library, pin.name()))
        .toList();
  }
}
