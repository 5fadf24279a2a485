package org.asaman.proof.check.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.content.BuildFiles;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.Layout;
import org.asaman.proof.check.content.SdistFiles;
import org.asaman.proof.model.FileRole;

/// Decides whether adding or leaving out a file can change the build or the installed code.
final class BuildReach {
  private static final Pattern DOCUMENT =
      Pattern.compile(
          "(?i)(LICEN[CS]E|COPYING|NOTICE|AUTHORS|README|CHANGE(S|LOG)|NEWS|HISTORY)[\\w-]*(\\.(txt|md|rst))?|\\.gitignore");
  private static final Pattern DEVELOPMENT =
      Pattern.compile(
          "_?tests?|testing|docs?|examples?|benchmarks?|\\.(\\w+_cache|idea|vscode|tox|nox|github|hypothesis)");
  private static final List<String> SETTINGS = List.of("pyproject.toml", "setup.py", "setup.cfg");
  private static final Set<String> LOCKS = Set.of("uv.lock", "poetry.lock", "pdm.lock");
  private static final Pattern PLAIN_TOOLS =
      Pattern.compile(
          "(hatchling|hatch.vcs|hatch.fancy.pypi.readme|flit.core|poetry.core|pdm.backend|uv.build|setuptools(.scm)?|wheel)(?![\\w.-]).*");
  private final SdistFiles sdist;
  private final ProjectTree project;
  private final BuildFiles build;
  private final List<String> installed;

  /// The words in the project's own build code.
  private final Set<String> words;

  BuildReach(Release release, SdistFiles sdist, ProjectTree project) {
    this.sdist = sdist;
    this.project = project;
    build = sdist.buildFiles();
    // The uploader's egg-info could leave out the project's own package.
    installed =
        Stream.concat(
                new Layout(release.name(), sdist).installedSources().stream(),
                Stream.of("", "src/", "lib/")
                    .map(root -> root + release.name().value().replace('-', '_'))
                    .filter(folder -> sdist.has(folder + "/__init__.py")))
            .toList();
    words = BuildCode.words(sdist, this::isInstalled);
  }

  /// Whether a path is that of a licence or the like in the top folder.
  static boolean isDocument(String path) {
    return DOCUMENT.matcher(path).matches();
  }

  boolean isStray(String path, byte[] content) {
    String top = path.split("/", 2)[0];
    if (isInstalled(path) || words.contains(top)) {
      return false;
    }
    if (isDocument(path)) {
      // Backends leave out what .gitignore lists.
      return Content.isPlainText(content) && !path.equals(".gitignore");
    }
    if (build.mentions(path) || path.endsWith(".pth") || isIncluded(path)) {
      return false;
    }
    if (LOCKS.contains(path)) {
      // Only plug-ins read a lock, and they must be build requirements.
      return Content.isPlainText(content)
          && words.isEmpty()
          && build.isStatic("dependencies", "optional-dependencies")
          && hasNoPlugIns();
    }
    boolean fixedPackages = build.uses("hatchling|flit|poetry|uv_build");
    if (fixedPackages
        && words.isEmpty()
        && hasNoPlugIns()
        && !installed.isEmpty()
        && top.startsWith(".")
        && !top.matches("(?i)\\.(git|hg)(ignore)?")) {
      return true;
    }
    // setuptools can discover a package in any folder beside the others.
    return DEVELOPMENT.matcher(top).matches()
        && (fixedPackages
            || top.startsWith(".")
            || (!installed.isEmpty()
                && installed.stream().allMatch(source -> source.matches("(src|lib)/.*")))
            || (FileRole.of(path) == FileRole.DATA && !sdist.has(top + "/__init__.py")));
  }

  private boolean isInstalled(String path) {
    return installed.stream()
        .anyMatch(source -> (path + "/").startsWith(FilePaths.asFolder(source)));
  }

  private boolean hasNoPlugIns() {
    return build.texts("build-system.requires").allMatch(PLAIN_TOOLS.asMatchPredicate());
  }

  /// As in `.gitignore`, a pattern of hatch can match at any depth.
  private boolean isIncluded(String path) {
    return build
        .texts(
            "tool.hatch.build.include",
            "tool.hatch.build.artifacts",
            "tool.hatch.build.targets.wheel.include",
            "tool.hatch.build.targets.wheel.artifacts")
        .anyMatch(glob ->
            FilenameUtils.wildcardMatch(
                "/" + path + "/",
                (glob.startsWith("/") ? "/" : "*/")
                    + FilePaths.normal(glob).replace("**/", "*")
                    + "/*"));
  }

  /// Whether a change to a file of the commit is as harmless as a stray file. Changed code never
  /// is, not even a test.
  boolean isIdleText(String path, byte[] content) {
    return (LOCKS.contains(path) || path.endsWith(".md") || path.endsWith(".rst"))
        && Content.isPlainText(content)
        && !build.mentions(path)
        && isStray(path, content);
  }

  /// The build settings and modules that only the commit has. Without a module, an import can fall
  /// back to weaker code.
  List<String> missing() {
    List<String> modules = new ArrayList<>();
    installed.stream()
        .distinct()
        .filter(source -> !sdist.has(source))
        .forEach(source ->
            project.walk(
                source,
                path -> {
                  if (path.endsWith(".py") && !sdist.has(path) && isModule(path)) {
                    modules.add(path);
                  }
                }));
    if (!modules.isEmpty()) {
      List<String> excluded = exclusions();
      modules.removeIf(path ->
          excluded.stream()
              .anyMatch(glob -> FilenameUtils.wildcardMatch("/" + path + "/", "*/" + glob + "/*")));
    }
    SETTINGS.stream()
        .filter(path -> !sdist.has(path) && project.file(path).isPresent())
        .filter(path ->
            path.equals("pyproject.toml")
                ? project.text(path).matches("(?s).*(\\[project]|build-backend).*")
                : !build.uses("(?!setuptools)"))
        .forEach(modules::add);
    return modules;
  }

  private boolean isModule(String path) {
    String folder = FilePaths.folder(path);
    return Stream.of(folder.split("/")).noneMatch(DEVELOPMENT.asMatchPredicate())
        && (project.entry(folder + "__init__.py").isPresent()
            || sdist.below(folder).anyMatch(other -> other.endsWith(".py")));
  }

  private List<String> exclusions() {
    return Stream.of(
            build.texts(
                "tool.hatch.build.exclude",
                "tool.hatch.build.targets.sdist.exclude",
                "tool.flit.sdist.exclude",
                "tool.poetry.exclude",
                "tool.pdm.build.excludes",
                "tool.maturin.exclude",
                "tool.scikit-build.sdist.exclude",
                "tool.uv.build-backend.source-exclude"),
            build
                .texts("tool.setuptools.packages.find.exclude")
                .map(name -> name.replace('.', '/')),
            BuildFiles.groups(
                    "(?m)^(?:exclude|prune|global-exclude) +(.*)", project.text("MANIFEST.in"))
                .flatMap(line -> Stream.of(line.split(" +"))),
            BuildFiles.groups("(?m)^recursive-exclude +(\\S+ +\\S+)", project.text("MANIFEST.in"))
                .map(line -> line.replaceFirst("/? +", "/*")),
            BuildFiles.groups("(?m)^(\\S+) +export-ignore", project.text(".gitattributes")))
        .flatMap(Function.identity())
        .map(glob -> FilePaths.normal(glob).replace("**/", "*"))
        .toList();
  }
}
