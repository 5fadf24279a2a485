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
    ToolSelection.Resolved tools, PublishedWheelRebuilder builds, Optional<RebuildRecipe> recipe) {
  private static final SdistFileListing PLAIN_FILES =
      new SdistFileListing(new TreeMap<>(), Set.of());

  /// The way that takes nothing from the release: with the tools of the day after the commit. Tools
  /// that are older than the Python here may not run on it.
  static PreconfiguredPackageBuilder plain(SourcePackage commit, PublishedWheelRebuilder builds) {
    Instant day = commit.sdist().uploadTime().orElseThrow().plus(Duration.ofDays(1));
    return new PreconfiguredPackageBuilder(
        new ToolSelection.Resolved(
            List.of(),
            PythonReleaseDates.releaseDate(builds.interpreter().minorVersion())
                .filter(day::isBefore)
                .orElse(day)),
        builds,
        Optional.empty());
  }

  PreconfiguredPackageBuilder withVersions(List<String> pins) {
    return new PreconfiguredPackageBuilder(
        new ToolSelection.Resolved(pins, tools.cutoff()), builds, recipe);
  }

  /// The same with the newest tools of its day.
  PreconfiguredPackageBuilder withAnyVersions() {
    return withVersions(List.of());
  }

  PublishedWheelRebuilder.RebuiltWheel build(SourcePackage source) throws InterruptedException {
    return build(source, PLAIN_FILES);
  }

  PublishedWheelRebuilder.RebuiltWheel build(SourcePackage source, SdistFileListing listing)
      throws InterruptedException {
    return recipe.isPresent()
        ? recipe.get().build(builds, source, listing, tools)
        : PublisherBuildSettings.ofInstaller()
            .build(builds, source, listing, tools, Optional.empty(), Optional.empty());
  }

  /// Places the sdist of a source in `work`.
  Path buildSdist(SourcePackage source, Path work) throws InterruptedException {
    return builds.buildSdist(
        BuildToolVersionConstrainer.constrain(source, tools),
        new ToolSelection.Resolved(source.config().extraBuildRequires(), tools.cutoff()),
        BuildVariant.NONE,
        work);
  }
}
