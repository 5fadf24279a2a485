package org.asaman.rebuild.recipe;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.result.recipe.HermeticRebuildSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.sdist.SdistFileListing;

/// Builds a wheel from a recipe.
public record RecipeBuilder(RebuildRecipe recipe) {
  /// Builds a wheel from `source` with the recipe's settings and the given build dependencies.
  ///
  /// @param listing supplies the permissions and timestamps of the source files
  public PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      SdistFileListing listing,
      PublishedWheelRebuilder.ToolSelection buildDependencies)
      throws InterruptedException {
    // A toolchain that the sdist pins overrides the settings inferred from the published wheel.
    return recipe.hermetic().isPresent()
        ? buildHermetically(
            recipe.hermetic().get(),
            rebuilder,
            BuildDependencyConstraints.addBuildConstraints(source, buildDependencies),
            BuildDependencyConstraints.selectExtraDependencies(source, buildDependencies, Set.of()))
        : new PublisherBuildImitator(recipe.imitation())
            .build(
                rebuilder, source, listing, buildDependencies, recipe.asOf(), recipe.compilation());
  }

  /// Returns the original build's dependencies, each pinned by version and hash.
  ///
  /// @param recipeFile the `.recipe.json` file that lists them, for error messages
  public PublishedWheelRebuilder.ToolSelection.Exact pinBuildDependenciesByHash(Path recipeFile) {
    return new PublishedWheelRebuilder.ToolSelection.Exact(
        recipe.tools().stream()
            .map(RebuildRecipe.BuildDependencyWheel::toPinnedRequirement)
            .toList(),
        recipeFile);
  }

  /// Returns the original build's dependencies as `name==version` pins without hashes.
  ///
  /// @param defaultCutoff the `--exclude-newer` time to use if the original build had none
  public PublishedWheelRebuilder.ToolSelection.Resolved pinBuildDependenciesByVersion(
      Instant defaultCutoff) {
    // Without hashes, the resolver can still add packages that the original build did not need.
    return new PublishedWheelRebuilder.ToolSelection.Resolved(
        recipe.tools().stream()
            .map(RebuildRecipe.BuildDependencyWheel::toRequirementString)
            .toList(),
        recipe.asOf().orElse(defaultCutoff));
  }

  public static PublishedWheelRebuilder.RebuiltWheel buildHermetically(
      HermeticRebuildSettings settings,
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      PublishedWheelRebuilder.ToolSelection tools)
      throws InterruptedException {
    return rebuilder
        .withHermeticToolchain(settings.parseToolchain(), settings.epoch())
        .buildAndRepair(
            source.with(new PackagePins(List.of(), settings.switches())),
            tools,
            new WheelRepairSettings(Optional.of(settings.platform()), settings.strip()));
  }
}
