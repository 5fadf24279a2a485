package org.asaman.proof.check.commit;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.engine.buildenv.BuildVariant;
import org.asaman.engine.buildenv.resolver.PythonReleaseDates;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.result.recipe.BuildDependencyConstraints;
import org.asaman.proof.result.recipe.PublisherBuildSettings;
import org.asaman.proof.result.recipe.RebuildRecipe;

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
