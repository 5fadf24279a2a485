package org.asaman.rebuild.commit;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.sdist.SdistFileListing;
import org.asaman.rebuild.recipe.RecipeBuilder;
import org.asaman.rebuild.search.CachedWheelComparer;

/// A wheel and the settings it was built with.
///
/// @param builder builds other source code, such as a Git commit, with the same settings
record WheelWithBuildSettings(WheelName name, Digest wheelDigest, WheelAndSdistBuilder builder) {
  /// Returns a published wheel with its likely build settings: the defaults, plus the build backend
  /// version stated in the wheel.
  ///
  /// @param commit the source code, whose `pyproject.toml` names the backend
  static WheelWithBuildSettings ofPublishedWheel(
      String fileName,
      Digest wheelDigest,
      SourcePackage commit,
      WheelAndSdistBuilder defaultBuilder) {
    return new WheelWithBuildSettings(
        WheelName.parse(fileName),
        wheelDigest,
        defaultBuilder.withBuildDependencies(
            CachedWheelComparer.readBackendRequirements(
                defaultBuilder.rebuilder().store().verifiedPath(wheelDigest),
                commit.buildSystem())));
  }

  /// Builds a wheel from the sdist, and returns the wheel together with the build settings used.
  static WheelWithBuildSettings ofSdist(SourcePackage sdist, WheelAndSdistBuilder defaultBuilder)
      throws InterruptedException {
    PublishedWheelRebuilder.RebuiltWheel builtWheel =
        defaultBuilder.build(sdist, readFileListing(sdist, defaultBuilder.rebuilder()));
    return new WheelWithBuildSettings(
        WheelName.parse(builtWheel.fileName()),
        builtWheel.digest(),
        defaultBuilder.withBuildDependencies(
            builtWheel.toolWheels().stream()
                .map(RebuildRecipe.BuildDependencyWheel::of)
                .map(RebuildRecipe.BuildDependencyWheel::toRequirementString)
                .toList()));
  }

  /// Returns the wheel and the build settings of the rebuild that `rebuildSummary` describes.
  static WheelWithBuildSettings ofRebuild(
      LocalRebuildSummary rebuildSummary,
      SourcePackage sdist,
      WheelAndSdistBuilder defaultBuilder,
      List<PublishedWheelRebuilder> rebuilders)
      throws InterruptedException {
    RebuildRecipe recipe = rebuildSummary.recipe().orElseThrow();
    RebuiltWheelInfo rebuiltWheel = rebuildSummary.rebuiltWheel().orElseThrow();
    PublishedWheelRebuilder rebuilder =
        rebuilders.stream()
            .filter(candidate ->
                candidate.interpreter().minorVersion().equals(recipe.pythonMinorVersion()))
            .findFirst()
            .orElse(rebuilders.getFirst());
    // Reuse a compiled wheel only if its compiler was pinned. The system compiler may have changed
    // since that build.
    Optional<Digest> cachedWheelDigest =
        rebuilder
            .store()
            .findBySha256(rebuiltWheel.sha256())
            .filter(_ ->
                ArchiveFileExtensions.isPureWheel(rebuiltWheel.filename())
                    || recipe.toolchain().isPresent());
    ToolSelection exactBuildDependencies =
        new RecipeBuilder(recipe).pinBuildDependenciesByHash(Path.of(sdist.sdist().fileName()));
    return new WheelWithBuildSettings(
        WheelName.parse(rebuiltWheel.filename()),
        cachedWheelDigest.isPresent()
            ? cachedWheelDigest.get()
            : new RecipeBuilder(recipe)
                .build(rebuilder, sdist, readFileListing(sdist, rebuilder), exactBuildDependencies)
                .digest(),
        new WheelAndSdistBuilder(
            new RecipeBuilder(recipe)
                .pinBuildDependenciesByVersion(defaultBuilder.buildDependencies().cutoff()),
            rebuilder,
            rebuildSummary.recipe()));
  }

  private static SdistFileListing readFileListing(
      SourcePackage source, PublishedWheelRebuilder rebuilder) {
    return SdistFileListing.read(
        source.sdist().fileName(), source.sdist().digest(), rebuilder.store());
  }
}
