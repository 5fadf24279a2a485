package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.BuildVariant;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.build.RecipeBuilds.Tools;
import org.asaman.engine.environment.PythonReleases;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.git.CommitTree;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.source.SdistListing;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.TwoWheels;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.project.Project;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.recipe.Rebuilt;
import org.asaman.proof.recipe.Recipe;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;

/// Builds the commit's wheel, and compares it with the wheel that the release gives. Whatever in an
/// sdist steers its build shows here.
///
/// The commit's build takes from the release only the versions of its tools and the options of the
/// recipe.
///
/// @param file the sdist, or the wheel of a release without one
/// @param commit gives the commit as a source, or throws why it cannot
public record CommitProof(
    Release release,
    String file,
    Digest content,
    Supplier<SourcePackage> commit,
    ScreenedFiles screened,
    List<RecipeBuilds> pythons,
    Config config) {
  /// What the search for a recipe may install beside the source's own requirements.
  private static final Set<String> OF_PUBLISHERS = Set.of("setuptools", "wheel", "cython", "mypy");

  private static final SdistListing PLAIN_FILES = new SdistListing(new TreeMap<>(), Set.of());

  /// The release's wheel, and how another source is built in the same way.
  ///
  /// @param versions a requirement for each of its tools
  private record Reference(
      String name,
      Digest wheel,
      List<String> versions,
      Instant asOf,
      RecipeBuilds builds,
      Optional<Recipe> recipe) {
    Tools.Resolved tools(SourcePackage source) {
      Stream<String> added =
          versions.stream()
              .filter(pin ->
                  recipe.isPresent()
                      && OF_PUBLISHERS.contains(Requirement.parse(pin).name().value()));
      return new Tools.Resolved(
          Stream.concat(source.config().extraBuildRequires().stream(), added).toList(), asOf);
    }

    /// As constraints, the versions can add no tool and override no requirement.
    SourcePackage constrained(SourcePackage source) {
      return source.with(
          new InstallerSettings(
              versions.stream()
                  .map(pin ->
                      new InstallerSettings.Setting(
                          InstallerSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES, pin))
                  .toList()));
    }

    RecipeBuilds.Made build(SourcePackage source) throws InterruptedException {
      return recipe.isPresent()
          ? recipe.get().build(builds, constrained(source), PLAIN_FILES, tools(source))
          : builds.build(constrained(source), tools(source), BuildVariant.NONE);
    }
  }

  /// Reads a commit while its repository is open.
  public static Supplier<SourcePackage> read(
      CommitTree tree, String folder, Release release, RecipeBuilds builds, Config config) {
    try {
      SourcePackage source =
          builds.source(tree, release, CommitBuild.settings(config, release, folder));
      return () -> source;
    } catch (AsamanException e) {
      return () -> {
        throw e;
      };
    }
  }

  /// What the two wheels install differently. If either cannot be built, that is a note.
  ///
  /// @param attempt how the published wheel was rebuilt, if it was
  public List<Finding> compare(RebuildAttempt attempt) throws InterruptedException {
    try {
      SourcePackage source = commit.get();
      Reference reference = reference(attempt, source);
      RecipeBuilds.Made made = reference.build(source);
      if (!WheelName.tryParse(made.fileName())
          .map(WheelName::release)
          .equals(Optional.of(release))) {
        return notBuilt("it gives " + made.fileName());
      }
      List<Finding> direct = differences(reference, made, source);
      return direct.isEmpty()
          ? direct
          : throughSdist(reference, source)
              .filter(other -> weight(other) < weight(direct))
              .orElse(direct);
    } catch (AsamanException e) {
      return notBuilt(Wording.lines(unlessTemporary(e)).getFirst());
    }
  }

  /// The note that leaves the answer to the screen.
  public List<Finding> notBuilt(String why) {
    return List.of(
        Finding.of(Rule.NOT_CHECKED, file)
            .naming(new Fact.Remark(Ledger.shown("no build of the commit confirms it: " + why)))
            .asNote());
  }

  private Reference reference(RebuildAttempt attempt, SourcePackage source)
      throws InterruptedException {
    RecipeBuilds first = pythons.getFirst();
    Instant asOf = source.sdist().uploadTime().orElseThrow().plus(Duration.ofDays(1));
    if (!Artifact.isSdist(file)) {
      List<String> hints = TwoWheels.hintedTools(store().path(content), source.buildSystem());
      return new Reference(file, content, hints, usable(asOf), first, Optional.empty());
    }
    if (attempt.recipe().isEmpty()) {
      SourcePackage sdist =
          first.source(file, content, release, CommitBuild.settings(config, release, ""));
      RecipeBuilds.Made made =
          first.build(
              sdist,
              new Tools.Resolved(sdist.config().extraBuildRequires(), usable(asOf)),
              BuildVariant.NONE);
      return new Reference(
          made.fileName(),
          made.wheel(),
          versions(made.installed().stream().map(Recipe.Tool::of)),
          usable(asOf),
          first,
          Optional.empty());
    }
    Recipe recipe = attempt.recipe().get();
    Rebuilt rebuilt = attempt.rebuilt().orElseThrow();
    RecipeBuilds builds =
        pythons.stream()
            .filter(one -> one.interpreter().minorVersion().equals(recipe.pythonMinor()))
            .findFirst()
            .orElse(first);
    Optional<Digest> wheel = store().named(rebuilt.sha256());
    if (wheel.isEmpty()) {
      Tools exact =
          new Tools.Exact(recipe.tools().stream().map(Recipe.Tool::pin).toList(), Path.of(file));
      wheel =
          Optional.of(
              recipe
                  .build(
                      builds,
                      builds.source(file, content, release, PackageConfig.NONE),
                      SdistListing.read(file, content, store()),
                      exact)
                  .wheel());
    }
    return new Reference(
        rebuilt.filename(),
        wheel.get(),
        versions(recipe.tools().stream()),
        recipe.asOf().orElse(asOf),
        builds,
        attempt.recipe());
  }

  /// Tools that are older than the Python here may not run on it.
  private Instant usable(Instant asOf) {
    return PythonReleases.first(pythons.getFirst().interpreter().minorVersion())
        .filter(asOf::isBefore)
        .orElse(asOf);
  }

  private static List<String> versions(Stream<Recipe.Tool> tools) {
    return tools.map(tool -> tool.name() + "==" + tool.version()).toList();
  }

  /// Most publishers build an sdist first, and the wheel from that. Such a wheel lacks what the
  /// settings leave out of the sdist.
  private Optional<List<Finding>> throughSdist(Reference reference, SourcePackage source)
      throws InterruptedException {
    Path work = store().temporaryFolder("commit");
    try {
      Path made =
          reference
              .builds()
              .sdist(
                  reference.constrained(source), reference.tools(source), BuildVariant.NONE, work);
      SourcePackage sdist =
          reference
              .builds()
              .source(
                  String.valueOf(made.getFileName()),
                  store().putFile(made),
                  release,
                  CommitBuild.settings(config, release, ""));
      return Optional.of(differences(reference, reference.build(sdist), sdist));
    } catch (AsamanException e) {
      Problem _ = unlessTemporary(e);
      return Optional.empty();
    } finally {
      store().discard(work);
    }
  }

  private static long weight(List<Finding> findings) {
    return findings.stream().mapToLong(one -> one.isNote() ? 1 : Integer.MAX_VALUE).sum();
  }

  private List<Finding> differences(
      Reference reference, RecipeBuilds.Made made, SourcePackage source) {
    try (SdistTree tree =
        SdistTree.read(source.sdist().fileName(), store().path(source.sdist().digest()), store())) {
      Supplier<Project> project =
          new Lazy<>(() ->
              Project.read(
                  MappedTree.below(tree, FilePaths.asFolder(source.config().directory())),
                  release));
      return TwoWheels.compare(
              WheelName.parse(reference.name()), reference.wheel(), made, project, store())
          .stream()
          .filter(one -> !screened.reports(one))
          .map(this::restated)
          .toList();
    }
  }

  /// Built machine code has no digest that holds on other machines, so a decision on it holds for
  /// the release's file.
  private Finding restated(Finding found) {
    if (found.rule() == Rule.EXECUTABLE_BIT || found.rule() == Rule.EMPTY_FOLDER) {
      return found;
    }
    Finding restated =
        found
            .as(Rule.NOT_BUILT_FROM_COMMIT)
            .identified(found.identity().filter(_ -> !found.isMachineCode()));
    return found.differs() && !screened.explains(found) ? restated : restated.asNote();
  }

  private static Problem unlessTemporary(AsamanException e) {
    if (e.problem().mayPass()) {
      throw e;
    }
    return e.problem();
  }

  private Store store() {
    return pythons.getFirst().store();
  }
}
