package org.asaman.proof.evidence;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.settings.PackageIndexOptions;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.MesonWrapArchive;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.proof.recipe.RebuildRecipe;

/// A wheel of an application, with what its lock or its record says about its build.
///
/// @param toolchain the packages of conda-forge in its build environment
/// @param mesonWraps the archives that Meson got for it
/// @param bundledLibraries the bundled files whose package is known
/// @param isPublished whether it is the published wheel, which the user did not build
public record SbomWheelWithBuildInputs(
    SbomPythonPackage wheel,
    Optional<RebuildRecipe.PublishedFile> sdist,
    List<SbomPythonPackage> buildTools,
    List<CondaPackage> toolchain,
    List<RegistryCrate> crates,
    List<MesonWrapArchive> mesonWraps,
    List<BuildRecord.Graft> bundledLibraries,
    boolean isPublished) {
  /// A wheel of which nobody knows how it was built.
  public static SbomWheelWithBuildInputs withoutBuildInputs(
      SbomPythonPackage wheel, boolean isPublished) {
    return withoutBuildInputs(wheel, Optional.empty(), isPublished);
  }

  /// A wheel that was at most compared with its sdist.
  public static SbomWheelWithBuildInputs withoutBuildInputs(
      SbomPythonPackage wheel, Optional<RebuildRecipe.PublishedFile> sdist, boolean isPublished) {
    return new SbomWheelWithBuildInputs(
        wheel, sdist, List.of(), List.of(), List.of(), List.of(), List.of(), isPublished);
  }

  /// Describes an sdist without a login or a local path. Returns empty if its SHA-256 is unknown.
  public static Optional<RebuildRecipe.PublishedFile> describeSdist(DistributionFile sdist) {
    return sdist
        .sha256()
        .map(sha256 ->
            new RebuildRecipe.PublishedFile(
                sdist.filename(),
                sha256,
                PackageIndexClient.publicUrl(sdist.url())
                    .filter(url -> PackageIndexOptions.localPath(url).isEmpty())));
  }
}
