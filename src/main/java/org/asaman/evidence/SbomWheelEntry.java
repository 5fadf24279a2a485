package org.asaman.evidence;

import java.util.List;
import java.util.Optional;
import org.asaman.build.source.crates.OtherCrate;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.RegistryCrate;

/// A wheel that an SBOM lists, with the inputs that it was built from.
///
/// @param toolchain the compilers and other conda-forge packages in the build environment
/// @param otherCrates the vendored crates and those from git, which only a build lock lists
/// @param mesonWraps the subproject archives that were downloaded for Meson
/// @param bundledLibraries the shared libraries that the build copied into the wheel
/// @param isPublished true for a published wheel, false for a locally built one
public record SbomWheelEntry(
    SbomPythonPackage wheel,
    Optional<RebuildRecipe.PublishedFile> sdist,
    List<SbomPythonPackage> buildDependencies,
    List<CondaPackage> toolchain,
    List<RegistryCrate> crates,
    List<OtherCrate> otherCrates,
    List<MesonWrapArchive> mesonWraps,
    List<BuildRecord.Graft> bundledLibraries,
    boolean isPublished) {

  /// Creates an SBOM entry for a wheel whose build dependencies and libraries are unknown because
  /// it was not rebuilt.
  public static SbomWheelEntry withoutBuildInputs(
      SbomPythonPackage wheel, Optional<RebuildRecipe.PublishedFile> sdist, boolean isPublished) {
    return new SbomWheelEntry(
        wheel,
        sdist,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        isPublished);
  }
}
