package org.asaman.proof.check.source;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.BuildVariant;
import org.asaman.engine.build.ProjectSettings;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.CoreMetadata;
import org.asaman.proof.check.content.DeclaredRequirements;
import org.asaman.proof.check.content.EntryPoints;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// Builds the commit in the sandbox, and clears the leftovers that the build gives too.
///
/// The release decides only two inputs of the build: its version, and the version of Cython.
record CommitBuild(
    Release release, ReleaseFiles files, ProjectTree project, RecipeBuilds builds, Leftovers left) {

  void run(Config config) throws InterruptedException {
    Path work = builds.store().temporaryFolder("commit");
    try {
      Path tree = Files.createDirectory(work.resolve("tree"));
      project.tree().export(tree);
      Set<String> built = Set.of();
      try {
        ReleaseFiles made = build(builds.source(tree, release, inFolder(config), work), work);
        built = made.blobIds().keySet();
        compare(made);
      } catch (AsamanException e) {
        failed(e);
      }
      try {
        new CythonRun(release, files, project, builds, left).run(tree, built, work);
      } catch (AsamanException e) {
        failed(e);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(work, "cannot be written", e, "");
    } finally {
      builds.store().discard(work);
    }
  }

  private void failed(AsamanException e) {
    if (e.problem().mayPass()) {
      throw e;
    }
    left.buildFailed(Wording.lines(e.problem()).getFirst());
  }

  private ReleaseFiles build(SourcePackage source, Path work) throws InterruptedException {
    BuildVariant variant = BuildVariant.NONE;
    // The build sees no `.git`.
    for (String name : ProjectSettings.VERSION_VARIABLES) {
      variant = variant.withVariable(name, release.version().toString());
    }
    RecipeBuilds.Tools.Resolved tools =
        new RecipeBuilds.Tools.Resolved(
            Stream.concat(source.config().extraBuildRequires().stream(), cython().stream())
                .toList(),
            false,
            project.tree().time().plus(Duration.ofDays(1)));
    if (files.isWheel()) {
      RecipeBuilds.Made made = builds.build(source, tools, variant);
      return ReleaseFiles.read(made.fileName(), builds.store().path(made.wheel()));
    }
    Path made = builds.sdist(source, tools, variant, work);
    return ReleaseFiles.read(String.valueOf(made.getFileName()), made);
  }

  private Optional<String> cython() {
    List<Version> versions = new ArrayList<>();
    files.visit(
        left.all().stream()
            .map(Finding::member)
            .filter(path -> CythonOutput.hasSource(path, project))
            .collect(Collectors.toSet()),
        (_, content) -> CythonOutput.version(content).ifPresent(versions::add));
    return versions.stream().findFirst().map(version -> "cython==" + version);
  }

  /// Keeps the user's tools and variables for the package. Patches and extra sources are not the
  /// commit's.
  private PackageConfig inFolder(Config config) {
    PackageConfig own = config.of(release.name(), release.version());
    return new PackageConfig(
        own.buildRequires(),
        own.extraBuildRequires(),
        own.environment(),
        own.configSettings(),
        List.of(),
        List.of(),
        FilePaths.normal(project.folder()),
        own.timeout(),
        own.network());
  }

  private void compare(ReleaseFiles made) {
    Set<String> others = new TreeSet<>();
    for (Finding found : left.all()) {
      String path = found.member();
      String id = made.blobIds().get(path);
      if (id == null ? !found.hosted() && !dependsOnGit() : id.equals(files.blobIds().get(path))) {
        left.explained(path);
      } else if (id != null) {
        others.add(path);
      } else if (found.rule() == Rule.NOT_CHECKED) {
        left.add(Rule.NOT_CHECKED, path, "a build of the commit does not make it");
      }
    }
    Map<String, Object> expected = new HashMap<>();
    made.visit(others, (path, content) -> expected.put(path, meaning(path, content)));
    files.visit(
        others,
        (path, content) -> {
          if (meaning(path, content).equals(expected.get(path))) {
            left.explained(path);
            others.remove(path);
          }
        });
    left.all().stream()
        .filter(found -> found.rule() == Rule.NOT_CHECKED && others.contains(found.member()))
        .forEach(found ->
            left.add(
                Rule.NOT_CHECKED, found.member(), "a build of the commit gives other content"));
  }

  /// setuptools-scm asks git which files to pack, so a build without `.git` may lack some.
  private boolean dependsOnGit() {
    return (project.text("pyproject.toml") + project.text("setup.py"))
        .matches("(?s).*setuptools[-_]scm.*");
  }

  /// What must be equal in two builds of a file.
  private static Object meaning(String path, byte[] content) {
    Digest exact = Digest.ofUtf8(Content.text(content));
    if (!GeneratedMetadata.covers(path) && !Finding.isInfo(path)) {
      return exact;
    }
    return switch (FilePaths.name(path)) {
      case "PKG-INFO", "METADATA" -> CoreMetadata.parse(content);
      case "requires.txt" ->
          Set.copyOf(DeclaredRequirements.eggRequirements(Content.text(content)));
      case "entry_points.txt" ->
          EntryPoints.parse(content).<Object>map(points -> points).orElse(exact);
      default -> exact;
    };
  }
}
