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
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;

/// A project's build settings, read once and without running anything. Only these grant a file its
/// place: nothing that an uploader generates does.
///
/// @param code the files that the build runs
/// @param read the files that the settings were read from, whether they exist or not
public record StaticallyAnalyzedProject(
    FileTree files,
    Release release,
    TomlTableReader pyproject,
    String backend,
    PredictedWheelContents plan,
    DeclaredProjectMetadata metadata,
    ProjectBuildScripts code,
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
  private record Model(String name, Set<String> modules, BuildBackendSimulator backend) {}

  private static final List<Model> BACKENDS =
      List.of(
          new Model("hatchling", Set.of("hatchling"), new HatchlingBackendSimulator()),
          new Model(
              "flit-core", Set.of("flit_core", "flit", "flit_scm"), new FlitBackendSimulator()),
          new Model(
              "poetry-core",
              Set.of("poetry", "poetry_dynamic_versioning"),
              new PoetryBackendSimulator()),
          new Model("pdm-backend", Set.of("pdm"), new PdmBackendSimulator()),
          new Model("uv-build", Set.of("uv_build", "uv"), new UvBackendSimulator()),
          new Model("maturin", Set.of("maturin"), new MaturinBackendSimulator()),
          new Model("meson-python", Set.of("mesonpy"), new MesonBackendSimulator()),
          new Model(
              "scikit-build-core", Set.of("scikit_build_core"), new ScikitBuildBackendSimulator()),
          new Model(
              SetuptoolsBackendSimulator.NAME,
              Set.of(SetuptoolsBackendSimulator.NAME),
              new SetuptoolsBackendSimulator()));

  /// The keys under which tools name the file that they write the version to.
  private static final Pattern VERSION_KEY =
      Pattern.compile(
          "(?s)tool\\..*\\.(write[-_]to|version[-_]?file\\w*|(hooks\\.version|version\\w*\\.\\w+|write)\\.(path|file)|persistent-substitution|source-file|build-file)");

  /// Reads the settings of a source distribution or a commit.
  ///
  /// @throws AsamanException if the settings are malformed or exceed a limit
  public static StaticallyAnalyzedProject read(FileTree files, Release release) {
    TrackingProjectFileReader folder = new TrackingProjectFileReader(files, release);
    try {
      return read(folder, folder.toml("pyproject.toml"));
    } catch (AsamanException e) {
      throw switch (e.problem()) {
        case Problem.InvalidInput(String file, int line, int column, Message message) ->
            folder.refused(file + ":" + line + ":" + column, message.withoutHints().oneLine());
        case Problem.BadFile(String file, Message message)
            when folder.read.contains(ArchiveMemberPaths.normal(file)) ->
            folder.refused(file, message.withoutHints().oneLine());
        default -> e;
      };
    }
  }

  private static StaticallyAnalyzedProject read(
      TrackingProjectFileReader folder, TomlTableReader pyproject) {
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
            .map(line -> DeclaredRequirement.parse(line).target().name())
            .collect(Collectors.toSet());
    BuildSimulationContext build =
        new BuildSimulationContext(
            folder,
            pyproject,
            module,
            tools,
            new PredictedWheelContents(),
            new ProjectBuildScripts(folder));
    Optional<Model> named =
        BACKENDS.stream().filter(one -> one.modules().contains(module)).findFirst();
    boolean unmodelled = named.isEmpty() || !ownCode.isEmpty();
    if (unmodelled) {
      build.plan().open();
      ownCode.forEach(path -> build.code().add(ArchiveMemberPaths.join(path, module + ".py")));
      ownCode.stream()
          .map(path -> ArchiveMemberPaths.join(path, module))
          .flatMap(path -> folder.files(path).stream())
          .forEach(build.code()::add);
    }
    // Another backend usually wraps the one that it requires.
    Model model =
        named
            .or(() -> BACKENDS.stream().filter(one -> tools.contains(one.name())).findFirst())
            .orElse(
                new Model(FallbackBackendSimulator.NAME, Set.of(), new FallbackBackendSimulator()));
    DeclaredProjectMetadata metadata = model.backend().read(build);
    if (unmodelled) {
      build.plan().compiled.assumeFromSources(folder);
      metadata =
          DeclaredProjectMetadata.of(
              pyproject,
              metadata
                  .withoutVersion()
                  .plus(PartiallyKnownList.unknown(), PartiallyKnownList.unknown()));
    }
    pyproject
        .flatten()
        .forEach((key, value) -> {
          if (value instanceof String path
              && VERSION_KEY.matcher(String.join(".", key)).matches()) {
            build.plan().versionFiles.add(ArchiveMemberPaths.normal(path));
          }
        });
    readScm(build);
    build.plan().widen(folder, build.plan()::isVersionFile);
    build.plan().dropShadows();
    GitAttributes attributes = new GitAttributes(folder);
    build.plan().unpacked = build.plan().unpacked.or(attributes::isUnexported);
    return new StaticallyAnalyzedProject(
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

  private static void readScm(BuildSimulationContext build) {
    TomlTableReader tool = build.pyproject().tableAt("tool");
    TomlTableReader scm =
        tool.tableAt(tool.has("setuptools_scm") ? "setuptools_scm" : "vcs-versioning");
    // This path starts at the root of the repository.
    int depth =
        scm.isString("root")
            ? ArchiveMemberPaths.normal(scm.string("root")).split("\\.\\.", -1).length - 1
            : 0;
    Optional<String> written =
        scm.optionalString("write_to")
            .map(path -> path.replaceFirst("^([^/]+/){" + Math.min(depth, 20) + "}", ""));
    PredictedWheelContents plan = build.plan();
    written.ifPresent(plan.versionFiles::add);
    if (build.tools().contains("setuptools-scm")) {
      plan.addVersionTemplate(written, scm.optionalString("write_to_template"));
      plan.addVersionTemplate(
          scm.optionalString("version_file"), scm.optionalString("version_file_template"));
    }
  }

  /// The same settings for other files.
  public StaticallyAnalyzedProject withFiles(FileTree other) {
    return new StaticallyAnalyzedProject(
        other, release, pyproject, backend, plan, metadata, code, read, attributes);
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
    return uses(SetuptoolsBackendSimulator.NAME, FallbackBackendSimulator.NAME);
  }

  /// The build requirements by name.
  public Stream<String> tools() {
    return pyproject.tableAt("build-system").strings("requires").stream()
        .map(line -> DeclaredRequirement.parse(line).target().name());
  }

  /// Whether the settings name a file as a licence.
  public boolean isLicence(String path) {
    TrackingProjectFileReader folder = new TrackingProjectFileReader(files, release);
    return Stream.of(pyproject.tableAt("project"), pyproject.tableAt("tool.setuptools"))
        .filter(table -> !table.isTable("license-files"))
        .flatMap(table -> table.stringOrStrings("license-files").stream().limit(100))
        .anyMatch(pattern -> folder.pattern(pattern).matches(path));
  }
}
