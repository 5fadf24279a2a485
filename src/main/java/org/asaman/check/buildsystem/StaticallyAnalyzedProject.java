package org.asaman.check.buildsystem;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// Describes a Python project and predicts the contents of its wheel, without running any project
/// code.
///
/// @param buildScripts the scripts that a build would run, such as `setup.py`
/// @param settingsPaths the configuration files that the analysis looked for, whether or not they
///   exist
public record StaticallyAnalyzedProject(
    FileTree files,
    Release release,
    TomlTableReader pyproject,
    String backendName,
    PredictedWheelContents predictedContents,
    DeclaredProjectMetadata metadata,
    ProjectBuildScripts buildScripts,
    Set<String> settingsPaths,
    GitAttributes gitAttributes) {
  private static final Pattern KNOWN_BUILD_DEPENDENCY_PATTERN =
      Pattern.compile(
          "hatchling|hatch-vcs|hatch-fancy-pypi-readme|flit-core|poetry-core|pdm-backend|uv-build|setuptools(-scm)?|wheel");

  /// The file names that mark a directory as a Python project.
  public static final List<String> PROJECT_FILE_NAMES =
      List.of("pyproject.toml", "setup.py", "setup.cfg");

  /// The configuration files that most projects have. They are fetched from the Git repository in
  /// one batch to save requests.
  public static final List<String> FILES_TO_PREFETCH =
      Stream.concat(
              PROJECT_FILE_NAMES.stream(), Stream.of("MANIFEST.in", ".gitignore", ".gitattributes"))
          .toList();

  /// A build backend that asaman can simulate.
  ///
  /// @param name the backend's package name, such as `flit-core`
  /// @param modules the top-level modules that select this backend in `build-backend`, such as
  ///   `flit_core`
  private record KnownBackend(String name, Set<String> modules, BuildBackendSimulator simulator) {}

  private static final List<KnownBackend> KNOWN_BACKENDS =
      List.of(
          new KnownBackend("hatchling", Set.of("hatchling"), new HatchlingBackendSimulator()),
          new KnownBackend(
              "flit-core", Set.of("flit_core", "flit", "flit_scm"), new FlitBackendSimulator()),
          new KnownBackend(
              "poetry-core",
              Set.of("poetry", "poetry_dynamic_versioning"),
              new PoetryBackendSimulator()),
          new KnownBackend("pdm-backend", Set.of("pdm"), new PdmBackendSimulator()),
          new KnownBackend("uv-build", Set.of("uv_build", "uv"), new UvBackendSimulator()),
          new KnownBackend("maturin", Set.of("maturin"), new MaturinBackendSimulator()),
          new KnownBackend("meson-python", Set.of("mesonpy"), new MesonBackendSimulator()),
          new KnownBackend(
              "scikit-build-core", Set.of("scikit_build_core"), new ScikitBuildBackendSimulator()),
          new KnownBackend(
              SetuptoolsBackendSimulator.BACKEND_NAME,
              Set.of(SetuptoolsBackendSimulator.BACKEND_NAME),
              new SetuptoolsBackendSimulator()));

  private static final KnownBackend UNKNOWN_BACKEND =
      new KnownBackend(
          UnknownBuildBackendSimulator.BACKEND_NAME, Set.of(), new UnknownBuildBackendSimulator());

  /// Matches the `pyproject.toml` keys that configure a generated version file, such as
  /// `tool.setuptools_scm.write_to`.
  private static final Pattern VERSION_FILE_KEY_PATTERN =
      Pattern.compile(
          "(?s)tool\\..*\\.(write[-_]to|version[-_]?file\\w*|(hooks\\.version|version\\w*\\.\\w+|write)\\.(path|file)|persistent-substitution|source-file|build-file)");

  /// Analyzes the build settings of an sdist or a commit.
  ///
  /// @throws AsamanException if the settings are malformed, too large or too complex
  public static StaticallyAnalyzedProject analyze(FileTree files, Release release) {
    // The prediction does not rely on `PKG-INFO`, which an uploader could forge.
    ProjectFileReader projectFiles = new ProjectFileReader(files, release);
    try {
      return analyze(projectFiles, projectFiles.readToml("pyproject.toml"));
    } catch (AsamanException e) {
      throw switch (e.problem()) {
        case Problem.InvalidInput(String file, int line, int column, Message message) ->
            projectFiles.createBadSourceException(
                file + ":" + line + ":" + column, message.withoutHints().oneLine());
        case Problem.BadFile(String file, _, Message message)
            when projectFiles.requestedPaths.contains(ArchiveMemberPaths.normalize(file)) ->
            projectFiles.createBadSourceException(file, message.withoutHints().oneLine());
        default -> e;
      };
    }
  }

  private static StaticallyAnalyzedProject analyze(
      ProjectFileReader projectFiles, TomlTableReader pyproject) {
    TomlTableReader buildSystem = pyproject.tableAt("build-system");
    TomlTableReader backendSettings =
        buildSystem
                .optionalString("build-backend")
                .equals(Optional.of(PyprojectBuildSystem.ASAMAN_BACKEND))
            ? pyproject.tableAt("tool.asaman")
            : buildSystem;
    String backendModule =
        backendSettings
            .optionalString(backendSettings.equals(buildSystem) ? "build-backend" : "backend")
            .orElse("setuptools")
            .replaceFirst("(?s)[.:].*", "");
    List<String> backendPaths = backendSettings.strings("backend-path");
    Set<String> buildRequirementNames =
        readBuildRequirementNames(pyproject).collect(Collectors.toSet());
    PredictedWheelContents predictedContents = new PredictedWheelContents();
    ProjectBuildScripts buildScripts = new ProjectBuildScripts(projectFiles);
    BuildSimulationContext context =
        new BuildSimulationContext(
            projectFiles,
            pyproject,
            backendModule,
            buildRequirementNames,
            predictedContents,
            buildScripts);
    Optional<KnownBackend> declaredBackend =
        findBackend(known -> known.modules().contains(backendModule));
    boolean isCustomBackend = declaredBackend.isEmpty() || !backendPaths.isEmpty();
    if (isCustomBackend) {
      predictedContents.markIncomplete();
      backendPaths.forEach(path ->
          buildScripts.addEntryScript(ArchiveMemberPaths.join(path, backendModule + ".py")));
      backendPaths.stream()
          .map(path -> ArchiveMemberPaths.join(path, backendModule))
          .flatMap(path -> projectFiles.listFiles(path).stream())
          .forEach(buildScripts::addEntryScript);
    }
    // An unknown backend usually wraps a known backend, so look for a known backend in the build
    // requirements.
    KnownBackend backend =
        declaredBackend
            .or(() -> findBackend(known -> buildRequirementNames.contains(known.name())))
            .orElse(UNKNOWN_BACKEND);
    DeclaredProjectMetadata metadata = backend.simulator().simulate(context);
    if (isCustomBackend) {
      predictedContents.nativeBinaries.inferFromNativeSources(projectFiles);
      metadata =
          DeclaredProjectMetadata.fromPyproject(
              pyproject,
              metadata
                  .withoutVersion()
                  .withAdditional(PartiallyKnownList.unknown(), PartiallyKnownList.unknown()));
    }
    pyproject
        .flatten()
        .forEach((key, value) -> {
          if (value instanceof String path
              && VERSION_FILE_KEY_PATTERN.matcher(String.join(".", key)).matches()) {
            predictedContents.versionFiles.add(ArchiveMemberPaths.normalize(path));
          }
        });
    readSetuptoolsScmSettings(context);
    predictedContents.addOptionalPackageFiles(projectFiles, predictedContents::isVersionFile);
    predictedContents.removeShadowingFiles();
    GitAttributes gitAttributes = new GitAttributes(projectFiles);
    predictedContents.sdistOmissionFilter =
        predictedContents.sdistOmissionFilter.or(gitAttributes::isExportIgnored);
    return new StaticallyAnalyzedProject(
        projectFiles.tree,
        projectFiles.release,
        pyproject,
        backend.name(),
        predictedContents,
        metadata,
        buildScripts,
        projectFiles.requestedPaths,
        gitAttributes);
  }

  private static Optional<KnownBackend> findBackend(Predicate<KnownBackend> condition) {
    return KNOWN_BACKENDS.stream().filter(condition).findFirst();
  }

  private static void readSetuptoolsScmSettings(BuildSimulationContext context) {
    TomlTableReader toolTable = context.pyproject().tableAt("tool");
    TomlTableReader scmSettings =
        toolTable.tableAt(toolTable.has("setuptools_scm") ? "setuptools_scm" : "vcs-versioning");
    // `write_to` is relative to the repository root. Strip one leading directory for each `..` in
    // `root` to make the path relative to the project.
    int depthBelowRoot =
        scmSettings.isString("root")
            ? ArchiveMemberPaths.normalize(scmSettings.string("root")).split("\\.\\.", -1).length
                - 1
            : 0;
    Optional<String> writeToPath =
        scmSettings
            .optionalString("write_to")
            .map(path -> path.replaceFirst("^([^/]+/){" + Math.min(depthBelowRoot, 20) + "}", ""));
    PredictedWheelContents predictedContents = context.predictedContents();
    writeToPath.ifPresent(predictedContents.versionFiles::add);
    if (context.buildRequirementNames().contains("setuptools-scm")) {
      predictedContents.addVersionTemplate(
          writeToPath, scmSettings.optionalString("write_to_template"));
      predictedContents.addVersionTemplate(
          scmSettings.optionalString("version_file"),
          scmSettings.optionalString("version_file_template"));
    }
  }

  /// Returns a warning if the backend would pack this folder into the project's sdist or wheel.
  public Optional<Message> checkLeavesOut(UnwantedFolder folder) {
    BuildSimulationContext context = simulatedContext();
    KnownBackend backend =
        findBackend(known -> usesAnyBackend(known.name())).orElse(UNKNOWN_BACKEND);
    List<Hint> hints = backend.simulator().hintsToExclude(context, folder);
    String archives = folder.isInWheel(context) ? "sdist and wheel" : "sdist";
    String summary =
        backendName + " would pack " + folder.path() + "/ into your project's own " + archives;
    return hints.isEmpty() ? Optional.empty() : Optional.of(Message.of(summary).withHints(hints));
  }

  /// Returns a warning if setuptools would mistake this folder for a Python package.
  public Optional<Message> checkPackageDiscovery(UnwantedFolder folder) {
    return Optional.of(folder)
        .filter(_ -> usesAnyBackend(SetuptoolsBackendSimulator.BACKEND_NAME))
        .flatMap(_ -> SetuptoolsBackendSimulator.hintToDeclarePackages(simulatedContext(), folder))
        .map(hint ->
            Message.of(
                    folder.path() + "/ breaks the build and the installation of your own project",
                    hint)
                .withCause(
                    "the automatic discovery of setuptools takes that directory for a package")
                .withDetail("so setuptools fails, or leaves out your own modules"));
  }

  private BuildSimulationContext simulatedContext() {
    return new BuildSimulationContext(
        new ProjectFileReader(files, release),
        pyproject,
        backendName,
        buildRequirementNames().collect(Collectors.toSet()),
        predictedContents,
        buildScripts);
  }

  /// Returns a copy that uses the given file tree, without analyzing the settings again.
  public StaticallyAnalyzedProject withFiles(FileTree newFiles) {
    return new StaticallyAnalyzedProject(
        newFiles,
        release,
        pyproject,
        backendName,
        predictedContents,
        metadata,
        buildScripts,
        settingsPaths,
        gitAttributes);
  }

  /// Returns true if the build settings explicitly declare the same project name as the published
  /// release. Returns false if the name is known only at build time.
  public boolean declaresReleaseName() {
    return metadata.name().filter(release::hasName).isPresent();
  }

  public boolean usesAnyBackend(String... backendNames) {
    return List.of(backendNames).contains(backendName);
  }

  /// Returns true if the build backend is setuptools, or an unrecognized backend that might wrap
  /// setuptools.
  public boolean mayUseSetuptools() {
    return usesAnyBackend(
        SetuptoolsBackendSimulator.BACKEND_NAME, UnknownBuildBackendSimulator.BACKEND_NAME);
  }

  /// Returns true if no build requirement is a plugin that could read or run any file.
  public boolean hasOnlyKnownBuildTools() {
    return buildRequirementNames().allMatch(KNOWN_BUILD_DEPENDENCY_PATTERN.asMatchPredicate());
  }

  /// Returns the package names listed in `build-system.requires`.
  public Stream<String> buildRequirementNames() {
    return readBuildRequirementNames(pyproject);
  }

  private static Stream<String> readBuildRequirementNames(TomlTableReader pyproject) {
    return pyproject.tableAt("build-system").strings("requires").stream()
        .map(line -> DeclaredRequirement.parse(line).requiredPackage().name());
  }

  /// Returns true if the path matches a `license-files` pattern in `pyproject.toml`.
  public boolean isDeclaredLicenseFile(String path) {
    ProjectFileReader projectFiles = new ProjectFileReader(files, release);
    return Stream.of(pyproject.tableAt("project"), pyproject.tableAt("tool.setuptools"))
        .filter(table -> !table.isTable("license-files"))
        .flatMap(table -> table.stringOrStrings("license-files").stream().limit(100))
        .anyMatch(pattern -> projectFiles.compileGlob(pattern).matches(path));
  }
}
