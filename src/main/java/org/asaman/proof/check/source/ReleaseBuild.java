package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.environment.PythonReleases;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.frontend.BuildVariant;
import org.asaman.engine.rebuild.RecipeBuilds;
import org.asaman.engine.rebuild.RecipeBuilds.Tools;
import org.asaman.engine.source.SdistListing;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.TwoWheels;
import org.asaman.proof.recipe.Imitation;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.recipe.Rebuilt;
import org.asaman.proof.recipe.Recipe;
import org.asaman.proof.recipe.ToolVersions;

/// The wheel that a release gives, and how to build another source in the same way.
///
/// @param tools the versions of its build tools
record ReleaseBuild(
    WheelName name,
    Digest wheel,
    Tools.Resolved tools,
    RecipeBuilds builds,
    Optional<Recipe> recipe) {
  private static final SdistListing PLAIN_FILES = new SdistListing(new TreeMap<>(), Set.of());

  /// For a release without an sdist.
  static ReleaseBuild ofWheel(
      String file, Digest wheel, SourcePackage commit, RecipeBuilds builds) {
    List<String> hints = TwoWheels.hintedTools(builds.store().path(wheel), commit.buildSystem());
    return new ReleaseBuild(
        WheelName.parse(file),
        wheel,
        new Tools.Resolved(hints, toolDate(commit, builds)),
        builds,
        Optional.empty());
  }

  /// Builds the sdist of a release without a wheel.
  static ReleaseBuild ofSdist(SourcePackage sdist, SourcePackage commit, RecipeBuilds builds)
      throws InterruptedException {
    Instant asOf = toolDate(commit, builds);
    RecipeBuilds.Made made =
        install(builds, sdist, listing(sdist, builds), new Tools.Resolved(List.of(), asOf));
    return new ReleaseBuild(
        WheelName.parse(made.fileName()),
        made.wheel(),
        versions(made.installed().stream().map(Recipe.Tool::of), asOf),
        builds,
        Optional.empty());
  }

  /// Builds again only if the cache has lost the rebuilt wheel.
  static ReleaseBuild ofRebuild(
      RebuildAttempt attempt, SourcePackage sdist, SourcePackage commit, List<RecipeBuilds> pythons)
      throws InterruptedException {
    Recipe recipe = attempt.recipe().orElseThrow();
    Rebuilt rebuilt = attempt.rebuilt().orElseThrow();
    RecipeBuilds builds =
        pythons.stream()
            .filter(one -> one.interpreter().minorVersion().equals(recipe.pythonMinor()))
            .findFirst()
            .orElse(pythons.getFirst());
    Optional<Digest> wheel = builds.store().named(rebuilt.sha256());
    Tools exact = recipe.exactTools(Path.of(sdist.sdist().fileName()));
    return new ReleaseBuild(
        WheelName.parse(rebuilt.filename()),
        wheel.isPresent()
            ? wheel.get()
            : recipe.build(builds, sdist, listing(sdist, builds), exact).wheel(),
        versions(recipe.tools().stream(), recipe.asOf().orElse(toolDate(commit, builds))),
        builds,
        attempt.recipe());
  }

  /// The same with the newest tools of its day.
  ReleaseBuild withAnyVersions() {
    return new ReleaseBuild(
        name, wheel, new Tools.Resolved(List.of(), tools.asOf()), builds, recipe);
  }

  RecipeBuilds.Made build(SourcePackage source) throws InterruptedException {
    return recipe.isPresent()
        ? recipe.get().build(builds, source, PLAIN_FILES, tools)
        : install(builds, source, PLAIN_FILES, tools);
  }

  /// Places the sdist of a source in `work`.
  Path buildSdist(SourcePackage source, Path work) throws InterruptedException {
    return builds.sdist(
        ToolVersions.constrain(source, tools),
        new Tools.Resolved(source.config().extraBuildRequires(), tools.asOf()),
        BuildVariant.NONE,
        work);
  }

  private static RecipeBuilds.Made install(
      RecipeBuilds builds, SourcePackage source, SdistListing listing, Tools tools)
      throws InterruptedException {
    return Imitation.ofInstaller()
        .build(builds, source, listing, tools, Optional.empty(), Optional.empty());
  }

  private static SdistListing listing(SourcePackage source, RecipeBuilds builds) {
    return SdistListing.read(source.sdist().fileName(), source.sdist().digest(), builds.store());
  }

  /// The day after the commit. Tools that are older than the Python here may not run on it.
  private static Instant toolDate(SourcePackage commit, RecipeBuilds builds) {
    Instant day = commit.sdist().uploadTime().orElseThrow().plus(Duration.ofDays(1));
    return PythonReleases.first(builds.interpreter().minorVersion())
        .filter(day::isBefore)
        .orElse(day);
  }

  private static Tools.Resolved versions(Stream<Recipe.Tool> tools, Instant asOf) {
    return new Tools.Resolved(
        tools.map(tool -> tool.name() + "==" + tool.version()).toList(), asOf);
  }
}
