package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.engine.buildenv.resolver.PythonReleaseDates;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.recipe.BuildToolVersionConstrainer;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.RebuildRecipe;

/// How a source is built: by the recipe of a rebuild, or else as an installer does it.
///
/// @param tools the versions of its build tools
record PreconfiguredPackageBuilder(
    ToolSelection.Resolved tools,
    PublishedWheelRebuilder rebuilder,
    Optional<RebuildRecipe> recipe) {
  private static final SdistFileListing EMPTY_LISTING =
      new SdistFileListing(new TreeMap<>(), Set.of());

  /// The way that takes nothing from the release: with the tools of the day after the commit. Tools
  /// that are older than the Python here may not run on it.
  static PreconfiguredPackageBuilder createDefault(
      SourcePackage commit, PublishedWheelRebuilder rebuilder) {
    Instant dayAfterCommit = commit.sdist().uploadTime().orElseThrow().plus(Duration.ofDays(1));
    return new PreconfiguredPackageBuilder(
        new ToolSelection.Resolved(
            List.of(),
            PythonReleaseDates.releaseDate(rebuilder.interpreter().minorVersion())
                .filter(dayAfterCommit::isBefore)
                .orElse(dayAfterCommit)),
        rebuilder,
        Optional.empty());
  }

  PreconfiguredPackageBuilder withToolVersions(List<String> toolRequirements) {
    return new PreconfiguredPackageBuilder(
        new ToolSelection.Resolved(toolRequirements, tools.cutoff()), rebuilder, recipe);
  }

  /// The same with the newest tools of its day.
  PreconfiguredPackageBuilder withUnpinnedTools() {
    return withToolVersions(List.of());
  }

  PublishedWheelRebuilder.RebuiltWheel build(SourcePackage source) throws InterruptedException {
    return build(source, EMPTY_LISTING);
  }

  PublishedWheelRebuilder.RebuiltWheel build(SourcePackage source, SdistFileListing listing)
      throws InterruptedException {
    return recipe.isPresent()
        ? recipe.get().build(rebuilder, source, listing, tools)
        : PublisherBuildSettings.ofPipBuild()
            .build(rebuilder, source, listing, tools, Optional.empty(), Optional.empty());
  }

  /// Places the sdist of a source in `workDirectory`.
  Path buildSdist(SourcePackage source, Path workDirectory) throws InterruptedException {
    return rebuilder.buildSdist(
        BuildToolVersionConstrainer.addBuildConstraints(source, tools),
        new ToolSelection.Resolved(source.config().extraBuildRequires(), tools.cutoff()),
        BuildVariant.NONE,
        workDirectory);
  }
}
