package org.asaman.proof.project;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.PyprojectBuildSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.FileTree;

/// A project's build settings, read once and without running anything. Only these grant a file its
/// place: nothing that an uploader generates does.
///
/// @param code the files that the build runs
/// @param read the files that the settings were read from, whether they exist or not
public record Project(
    FileTree files,
    Release release,
    TomlTableReader pyproject,
    String backend,
    Plan plan,
    Metadata metadata,
    BuildCode code,
    Set<String> read,
    GitAttributes attributes) {
  /// A folder with one of these is a project.
  public static final List<String> SETTINGS = List.of("pyproject.toml", "setup.py", "setup.cfg");

  /// What reading a project usually needs, so that one request can fetch it.
  public static final List<String> USUAL_FILES =
      Stream.concat(SETTINGS.stream(), Stream.of("MANIFEST.in", ".gitignore", ".gitattributes"))
          .toList();

  /// A backend, and the names by which a project asks for it.
  ///
  /// @param name that of its distribution
  /// @param modules the top modules by which `build-backend` names it
  private record Model(String name, Set<String> modules, Backend backend) {}

  private static final List<Model> BACKENDS =
      List.of(
          new Model("hatchling", Set.of("hatchling"), new Hatchling()),
          new Model("flit-core", Set.of("flit_core", "flit", "flit_scm"), new Flit()),
          new Model("poetry-core", Set.of("poetry", "poetry_dynamic_versioning"), new Poetry()),
          new Model("pdm-backend", Set.of("pdm"), new Pdm()),
          new Model("uv-build", Set.of("uv_build", "uv"), new UvBuild()),
          new Model("maturin", Set.of("maturin"), new Maturin()),
          new Model("meson-python", Set.of("mesonpy"), new Meson()),
          new Model("scikit-build-core", Set.of("scikit_build_core"), new ScikitBuild()),
          new Model(Setuptools.NAME, Set.of(Setuptools.NAME), new Setuptools()));

  /// The keys under which tools name the file that they write the version to.
  private static final Pattern VERSION_KEY =
      Pattern.compile(
          "(?s)tool\\..*\\.(write[-_]to|version[-_]?file\\w*|(hooks\\.version|version\\w*\\.\\w+|write)\\.(path|file)|persistent-substitution|source-file|build-file)");

  /// Reads the settings of a source distribution or a commit.
  ///
  /// @throws AsamanException if the settings are malformed or exceed a limit
  public static Project read(FileTree files, Release release) {
    ProjectFolder folder = new ProjectFolder(files, release);
    try {
      return read(folder, folder.toml("pyproject.toml"));
    } catch (AsamanException e) {
      throw switch (e.problem()) {
        case Problem.InvalidInput(String file, int line, int column, Message message) ->
            folder.refused(file + ":" + line + ":" + column, message.withoutHints().oneLine());
        case Problem.BadFile(String file, Message message)
            when folder.read.contains(FilePaths.normal(file)) ->
            folder.refused(file, message.withoutHints().oneLine());
        default -> e;
      };
    }
  }

  private static Project read(ProjectFolder folder, TomlTableReader pyproject) {
    TomlTableReader system = pyproject.tableAt("build-system");
    TomlTableReader caller =
        system
                .optionalString("build-backend")
                .equals(Optional.of(PyprojectBuildSystem.ASAMAN_BACKEND))
            ? pyproject.tableAt("tool.asaman")
            : system;
    String module =
        caller
            .optionalString(caller.equals(system) ? "build-backend" : "backend")
            .orElse("setuptools")
            .replaceFirst("(?s)[.:].*", "");
    List<String> ownCode = caller.strings("backend-path");
    Set<String> tools =
        system.strings("requires").stream()
            .map(line -> Requires.parse(line).target().name())
            .collect(Collectors.toSet());
    Build build = new Build(folder, pyproject, module, tools, new Plan(), new BuildCode(folder));
    Optional<Model> named =
        BACKENDS.stream().filter(one -> one.modules().contains(module)).findFirst();
    boolean unmodelled = named.isEmpty() || !ownCode.isEmpty();
    if (unmodelled) {
      build.plan().open();
      ownCode.forEach(path -> build.code().add(FilePaths.join(path, module + ".py")));
      ownCode.stream()
          .map(path -> FilePaths.join(path, module))
          .flatMap(path -> folder.files(path).stream())
          .forEach(build.code()::add);
    }
    // Another backend usually wraps the one that it requires.
    Model model =
        named
            .or(() -> BACKENDS.stream().filter(one -> tools.contains(one.name())).findFirst())
            .orElse(new Model(UnknownBackend.NAME, Set.of(), new UnknownBackend()));
    Metadata metadata = model.backend().read(build);
    if (unmodelled) {
      build.plan().compiled.assumeFromSources(folder);
      metadata =
          Metadata.of(
              pyproject, metadata.withoutVersion().plus(Declared.unknown(), Declared.unknown()));
    }
    pyproject
        .flatten()
        .forEach((key, value) -> {
          if (value instanceof String path
              && VERSION_KEY.matcher(String.join(".", key)).matches()) {
            build.plan().versionFiles.add(FilePaths.normal(path));
          }
        });
    readScm(build);
    build.plan().widen(folder, build.plan()::isVersionFile);
    build.plan().dropShadows();
    GitAttributes attributes = new GitAttributes(folder);
    build.plan().unpacked = build.plan().unpacked.or(attributes::isUnexported);
    return new Project(
        folder.tree,
        folder.release,
        pyproject,
        model.name(),
        build.plan(),
        metadata,
        build.code(),
        folder.read,
        attributes);
  }

  private static void readScm(Build build) {
    TomlTableReader tool = build.pyproject().tableAt("tool");
    TomlTableReader scm =
        tool.tableAt(tool.has("setuptools_scm") ? "setuptools_scm" : "vcs-versioning");
    // This path starts at the root of the repository.
    int depth =
        scm.isString("root")
            ? FilePaths.normal(scm.string("root")).split("\\.\\.", -1).length - 1
            : 0;
    Optional<String> written =
        scm.optionalString("write_to")
            .map(path -> path.replaceFirst("^([^/]+/){" + Math.min(depth, 20) + "}", ""));
    Plan plan = build.plan();
    written.ifPresent(plan.versionFiles::add);
    if (build.tools().contains("setuptools-scm")) {
      plan.addVersionTemplate(written, scm.optionalString("write_to_template"));
      plan.addVersionTemplate(
          scm.optionalString("version_file"), scm.optionalString("version_file_template"));
    }
  }

  /// The same settings for other files.
  public Project withFiles(FileTree other) {
    return new Project(other, release, pyproject, backend, plan, metadata, code, read, attributes);
  }

  /// Whether the settings state the release's name. False if code computes it.
  public boolean declaresRelease() {
    return metadata.name().filter(release::hasName).isPresent();
  }

  public boolean uses(String... backends) {
    return List.of(backends).contains(backend);
  }

  /// Whether a build may write setuptools' files, such as egg-info.
  public boolean mayUseSetuptools() {
    return uses(Setuptools.NAME, UnknownBackend.NAME);
  }

  /// The build requirements by name.
  public Stream<String> tools() {
    return pyproject.tableAt("build-system").strings("requires").stream()
        .map(line -> Requires.parse(line).target().name());
  }

  /// Whether the settings name a file as a licence.
  public boolean isLicence(String path) {
    ProjectFolder folder = new ProjectFolder(files, release);
    return Stream.of(pyproject.tableAt("project"), pyproject.tableAt("tool.setuptools"))
        .filter(table -> !table.isTable("license-files"))
        .flatMap(table -> table.stringOrStrings("license-files").stream().limit(100))
        .anyMatch(pattern -> folder.pattern(pattern).matches(path));
  }
}
