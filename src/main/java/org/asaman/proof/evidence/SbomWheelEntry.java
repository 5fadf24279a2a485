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
import org.asaman.proof.result.recipe.RebuildRecipe;

/// A wheel that an SBOM lists, with the build inputs named in its lock file or build record.
///
/// @param toolchain the conda-forge packages in the build environment
/// @param mesonWraps the subproject archives that were downloaded for Meson
/// @param bundledLibraries the libraries copied into the wheel from a known package
/// @param isPublished true for a published wheel, false for a locally built one
public record SbomWheelEntry(
    SbomPythonPackage wheel,
    Optional<RebuildRecipe.PublishedFile> sdist,
    List<SbomPythonPackage> buildDependencies,
    List<CondaPackage> toolchain,
    List<RegistryCrate> crates,
    List<MesonWrapArchive> mesonWraps,
    List<BuildRecord.Graft> bundledLibraries,
    boolean isPublished) {
  /// Creates an SBOM entry for a wheel whose sdist and build inputs are unknown.
  public static SbomWheelEntry withoutBuildInputs(SbomPythonPackage wheel, boolean isPublished) {
    return withoutBuildInputs(wheel, Optional.empty(), isPublished);
  }

  /// Creates an SBOM entry for a wheel that was not rebuilt. The entry can name the sdist, but
  /// lists no build tools or libraries.
  public static SbomWheelEntry withoutBuildInputs(
      SbomPythonPackage wheel, Optional<RebuildRecipe.PublishedFile> sdist, boolean isPublished) {
    return new SbomWheelEntry(
        wheel, sdist, List.of(), List.of(), List.of(), List.of(), List.of(), isPublished);
  }

  /// Returns the name, hash and URL of an sdist, leaving out credentials and local paths. Returns
  /// empty if the SHA-256 is unknown.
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
