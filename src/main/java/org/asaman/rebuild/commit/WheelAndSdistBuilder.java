package org.asaman.rebuild.commit;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.PythonReleaseDates;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.host.sdist.SdistFileListing;
import org.asaman.rebuild.recipe.BuildDependencyConstraints;
import org.asaman.rebuild.recipe.PublisherBuildImitator;
import org.asaman.rebuild.recipe.RecipeBuilder;

/// Builds wheels and sdists with a fixed set of build dependencies and options.
///
/// @param recipe the build options that were used to reproduce the published wheel, or empty to
///   build as pip would
public record WheelAndSdistBuilder(
    ToolSelection.Resolved buildDependencies,
    PublishedWheelRebuilder rebuilder,
    Optional<RebuildRecipe> recipe) {
  private static final SdistFileListing EMPTY_LISTING = new SdistFileListing(new TreeMap<>());

  /// Creates a builder with default options and the build dependency versions that were current one
  /// day after the commit. Takes nothing from the untrusted release.
  static WheelAndSdistBuilder createDefault(
      SourcePackage commit, PublishedWheelRebuilder rebuilder) {
    return createFor(commit.sdist().uploadTime().orElseThrow(), rebuilder);
  }

  static WheelAndSdistBuilder createFor(Instant commitTime, PublishedWheelRebuilder rebuilder) {
    // If this Python version was released after the commit, use its release date instead. Older
    // build dependencies may not run on it.
    Instant dayAfterCommit = commitTime.plus(Duration.ofDays(1));
    return new WheelAndSdistBuilder(
        new ToolSelection.Resolved(
            List.of(),
            PythonReleaseDates.releaseDate(rebuilder.interpreter().minorVersion())
                .filter(dayAfterCommit::isBefore)
                .orElse(dayAfterCommit)),
        rebuilder,
        Optional.empty());
  }

  WheelAndSdistBuilder withBuildDependencies(List<String> buildRequirements) {
    return new WheelAndSdistBuilder(
        new ToolSelection.Resolved(buildRequirements, buildDependencies.cutoff()),
        rebuilder,
        recipe);
  }

  /// Returns a copy of this builder without the version pins on its build dependencies.
  WheelAndSdistBuilder withUnpinnedBuildDependencies() {
    return withBuildDependencies(List.of());
  }

  PublishedWheelRebuilder.RebuiltWheel build(SourcePackage source) throws InterruptedException {
    return build(source, EMPTY_LISTING);
  }

  PublishedWheelRebuilder.RebuiltWheel build(SourcePackage source, SdistFileListing listing)
      throws InterruptedException {
    return recipe.isPresent()
        ? new RecipeBuilder(recipe.get()).build(rebuilder, source, listing, buildDependencies)
        : new PublisherBuildImitator(PublisherBuildSettings.ofPipBuild())
            .build(
                rebuilder, source, listing, buildDependencies, Optional.empty(), Optional.empty());
  }

  /// Builds an sdist in `workDirectory` and returns its path.
  Path buildSdist(SourcePackage source, Path workDirectory) throws InterruptedException {
    return rebuilder.buildSdist(
        BuildDependencyConstraints.addBuildConstraints(source, buildDependencies),
        new ToolSelection.Resolved(
            source.config().extraBuildRequires(), buildDependencies.cutoff()),
        BuildVariant.NONE,
        workDirectory);
  }
}
