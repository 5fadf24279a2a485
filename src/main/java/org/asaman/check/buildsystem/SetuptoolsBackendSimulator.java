package org.asaman.check.buildsystem;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.FileKind;

/// Predicts the wheel that setuptools builds from `pyproject.toml`, `setup.cfg`, `setup.py` and
/// `MANIFEST.in`. The prediction is exact if `setup.py` passes only literal values to `setup()`.
final class SetuptoolsBackendSimulator implements BuildBackendSimulator {
  static final String BACKEND_NAME = "setuptools";

  /// Matches the names of setuptools commands that do not run during a wheel build, such as `test`
  /// or `upload`.
  private static final Pattern NON_BUILD_COMMAND_PATTERN =
      Pattern.compile(
          "(?i).*(test|upload|publish|release|clean|lint|doc|sphinx|develop|sdist|verify|coverage).*");

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    context.buildScripts().addEntryScript("setup.py");
    SetuptoolsProjectOptions options = new SetuptoolsProjectOptions(context);
    SetupPyArgumentFlattener flattener = new SetupPyArgumentFlattener(context.projectFiles());
    PartiallyKnownList<String> commands =
        flattener.flatMapEntries(
            options.get("cmdclass"), (name, _) -> PartiallyKnownList.of(List.of(name)));
    boolean mayReplaceAnyCommand =
        options.mayHaveUnknownArguments() || options.hasOption("distclass");
    boolean hasCustomBuildCode =
        mayReplaceAnyCommand
            || !commands.possibleItems().stream()
                .allMatch(NON_BUILD_COMMAND_PATTERN.asMatchPredicate());
    if (hasCustomBuildCode) {
      context.predictedContents().markIncomplete();
    }
    // The commands from `versioneer.get_cmdclass()` only write the version file, so they do not
    // count as custom build commands.
    boolean usesVersioneer =
        flattener.collectReachableValues(options.get("cmdclass")).stream()
            .anyMatch(new SetupPyExpressionValue.Symbol("versioneer.get_cmdclass")::isSameAs);
    List<String> customBuildCommands =
        commands.possibleItems().stream()
            .filter(name ->
                !NON_BUILD_COMMAND_PATTERN.matcher(name).matches()
                    && !(usesVersioneer && name.equals("*")))
            .toList();
    new SetuptoolsFileSelector(
            context, options, !customBuildCommands.stream().allMatch("build_ext"::equals))
        .addSelectedFiles();
    new SetuptoolsNativeBinaryFinder(context, options)
        .addNativeBinaries(
            mayReplaceAnyCommand
                || customBuildCommands.stream()
                    .anyMatch(name -> name.matches("build|build_ext|build_py|bdist_wheel|\\*")));
    addVersionFiles(context, options);
    if (hasCustomBuildCode) {
      options.setupPyAst.ifPresent(script -> addPthFiles(context, script));
    }
    context
        .pyproject()
        .tableAt("tool.setuptools.dynamic.version")
        .optionalString("attr")
        .ifPresent(context.buildScripts()::addImportedModule);
    String version = options.setupCfg.option("metadata", "version").orElse("");
    if (version.startsWith("attr:")) {
      context.buildScripts().addImportedModule(version.substring(5).strip());
    }
    return DeclaredProjectMetadata.fromPyproject(
        context.pyproject(), readMetadata(context.projectFiles(), options));
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    SetuptoolsProjectOptions options = new SetuptoolsProjectOptions(context);
    boolean hasVcsPlugin = new SetuptoolsFileSelector(context, options, false).hasVcsPlugin();
    List<String> defaultFiles = hasVcsPlugin ? folder.exportedFiles(context) : List.of();
    SetuptoolsManifestEvaluator manifest = new SetuptoolsManifestEvaluator(context.projectFiles());
    if (manifest.applyTo(defaultFiles).stream().anyMatch(folder::contains)) {
      return List.of(folder.lineHint("MANIFEST.in", "prune " + folder.path()));
    }
    // Only a pattern of `package_data` is left that can select these files.
    return context.predictedContents().files().values().stream()
            .anyMatch(file ->
                folder.contains(file.sourcePath())
                    && file.presence() == PredictedWheelContents.ExpectedPresence.ALWAYS)
        ? List.of(Hint.of(folder.purpose() + ", exclude it from the `packages` of setuptools"))
        : List.of();
  }

  /// Returns the setting that names the project's packages, if automatic discovery would take the
  /// folder for one of them. setuptools then refuses to choose, or drops the project's modules.
  static Optional<Hint> hintToDeclarePackages(
      BuildSimulationContext context, UnwantedFolder folder) {
    ProjectFileReader projectFiles = context.projectFiles();
    SetuptoolsProjectOptions options = new SetuptoolsProjectOptions(context);
    if (options.mayHaveUnknownArguments()
        || options.hasOption("package_dir")
        || !new SetuptoolsFileSelector(context, options, false).discoversAutomatically()
        || projectFiles.hasDirectory("src")) {
      return Optional.empty();
    }
    SetuptoolsPackageDiscovery discovery = new SetuptoolsPackageDiscovery(projectFiles);
    List<String> packages =
        discovery.discoverAutomatically(new HashMap<>()).packages().stream()
            .filter(name -> !name.contains("."))
            .toList();
    if (!packages.contains(folder.path())) {
      return Optional.empty();
    }
    List<String> patterns =
        packages.stream()
            .filter(name -> !name.equals(folder.path()))
            .flatMap(name -> Stream.of(name, name + ".*"))
            .toList();
    List<String> modules = discovery.findFlatLayoutModules();
    if (!context.pyproject().has("project")) {
      // setuptools reads its table in `pyproject.toml` only together with `[project]`.
      return Optional.of(
          Hint.snippet(
              folder.purpose() + ", add to setup.cfg",
              patterns.isEmpty()
                  ? List.of("[options]", "py_modules = " + String.join(", ", modules))
                  : List.of(
                      "[options]",
                      "packages = find_namespace:",
                      "[options.packages.find]",
                      "include = " + String.join(", ", patterns))));
    }
    return Optional.of(
        patterns.isEmpty()
            ? folder.listHint(context.pyproject(), "tool.setuptools", "py-modules", modules)
            : folder.listHint(
                context.pyproject(), "tool.setuptools.packages.find", "include", patterns));
  }

  private static void addVersionFiles(
      BuildSimulationContext context, SetuptoolsProjectOptions options) {
    Set<String> versionFiles = context.predictedContents().versionFiles;
    Stream.of("versionfile_source", "versionfile_build")
        .flatMap(key -> options.setupCfg.option("versioneer", key).stream())
        .map(ArchiveMemberPaths::normalize)
        .forEach(versionFiles::add);
    new SetupPyArgumentFlattener(context.projectFiles())
        .collectReachableStrings(options.get("use_scm_version")).stream()
            .map(ArchiveMemberPaths::normalize)
            .forEach(versionFiles::add);
    if (options.get("use_scm_version") instanceof SetupPyExpressionValue.DictValue scmOptions) {
      for (String key : List.of("write_to", "version_file")) {
        context
            .predictedContents()
            .addVersionTemplate(
                scmOptions.get(key).asText(), scmOptions.get(key + "_template").asText());
      }
    }
    // Treat each path-like string in `setup.py` that contains "version" as a version file, which
    // the script or setuptools-scm may write.
    options.setupPyAst.stream()
        .flatMap(script -> script.walk().stream())
        .filter(node ->
            node.kind() == PythonAstNode.Kind.STRING
                && node.text().matches("(?i)[\\w./-]*version[\\w.-]*"))
        .forEach(node -> versionFiles.add(ArchiveMemberPaths.normalize(node.text())));
  }

  /// Predicts the `.pth` files that custom commands in `setup.py` may add to the wheel.
  private static void addPthFiles(BuildSimulationContext context, PythonAstNode script) {
    PredictedWheelContents predictedContents = context.predictedContents();
    // A command class can name an existing file, or define one through `_pth_name` and
    // `_pth_contents`.
    for (PythonAstNode commandClass :
        script.walk().stream().filter(node -> node.kind() == PythonAstNode.Kind.CLASS).toList()) {
      Map<String, String> pthConstants = new HashMap<>();
      for (PythonAstNode node : commandClass.walk()) {
        context.projectFiles().consumeSteps(50);
        if (node.kind() == PythonAstNode.Kind.STRING && FileKind.isPthOrStartFile(node.text())) {
          Stream.of(node.text(), "src/" + node.text())
              .filter(context.projectFiles()::hasFile)
              .forEach(path ->
                  predictedContents.addOptionalFile(
                      ArchiveMemberPaths.fileName(path), ArchiveMemberPaths.normalize(path)));
        } else if (node.kind() == PythonAstNode.Kind.ASSIGN
            && node.child(0).text().startsWith("_pth_")) {
          node.walk().stream()
              .filter(childNode -> childNode.kind() == PythonAstNode.Kind.STRING)
              .findFirst()
              .ifPresent(stringNode -> pthConstants.put(node.child(0).text(), stringNode.text()));
        }
      }
      if (pthConstants.containsKey("_pth_name")) {
        String code = pthConstants.getOrDefault("_pth_contents", "").stripIndent().stripLeading();
        predictedContents.generatedTextByPath.put(
            pthConstants.get("_pth_name") + ".pth", code.replace("\n", "; "));
      }
    }
  }

  static DeclaredProjectMetadata readMetadata(
      ProjectFileReader projectFiles, SetuptoolsProjectOptions options) {
    SetupPyArgumentFlattener flattener = new SetupPyArgumentFlattener(projectFiles);
    PartiallyKnownList<DeclaredRequirement> extraRequirements =
        flattener.flatMapEntries(
            options.get("extras_require"),
            (extra, lines) ->
                readRequirements(projectFiles, lines)
                    .map(requirement ->
                        extra.equals("*")
                            ? requirement.withMarker("extra != ''")
                            : requirement.forExtra(extra)));
    PartiallyKnownList<String> entryPoints =
        flattener.flatMapAlternatives(
            options.get("entry_points"),
            value ->
                value instanceof SetupPyExpressionValue.StringValue(String text)
                    ? PartiallyKnownList.of(EntryPoints.parseLeniently(text).toList())
                    : flattener.flatMapEntries(
                        value,
                        (group, lines) ->
                            flattener
                                .flattenToStrings(lines)
                                .flatMap(text ->
                                    EntryPoints.parseLeniently("[" + group + "]\n" + text))));
    // pbr reads entry points from the `[entry_points]` section of `setup.cfg`.
    List<String> pbrEntryPoints =
        options.setupCfg.section("entry_points").entrySet().stream()
            .filter(_ -> options.mayHaveUnknownArguments())
            .flatMap(group ->
                EntryPoints.parseLeniently("[" + group.getKey() + "]\n" + group.getValue()))
            .toList();
    boolean hasDynamicVersion =
        options.hasOption("use_scm_version")
            || !options.setupCfg.option("egg_info", "tag_build").orElse("").isEmpty();
    SetupPyExpressionValue installRequires = options.get("install_requires");
    if (options.hasOption("pbr")) {
      SetupPyExpressionValue file = new SetupPyExpressionValue.StringValue("requirements.txt");
      installRequires =
          SetupPyExpressionValue.ofList(
              Stream.of(
                  installRequires.orAbsent(),
                  new SetupPyExpressionValue.UnknownValue(List.of(file))));
    }
    return new DeclaredProjectMetadata(
        options.get("name").asText(),
        options.get("version").asText().filter(_ -> !hasDynamicVersion),
        options.get("python_requires").asText().flatMap(DeclaredRequirement::tryParseSpecifiers),
        readRequirements(projectFiles, installRequires)
            .plus(extraRequirements.withoutUnknownItems()),
        entryPoints.plus(PartiallyKnownList.of(pbrEntryPoints).asUncertain()),
        extraRequirements.mayHaveUnknownItems());
  }

  /// Returns the requirements in a `setup()` argument such as `install_requires`.
  ///
  /// If the argument cannot be fully evaluated, guesses the requirements from the strings and files
  /// that it refers to.
  private static PartiallyKnownList<DeclaredRequirement> readRequirements(
      ProjectFileReader projectFiles, SetupPyExpressionValue value) {
    SetupPyArgumentFlattener flattener = new SetupPyArgumentFlattener(projectFiles);
    PartiallyKnownList<DeclaredRequirement> requirements =
        flattener.flattenToStrings(value).flatMap(DeclaredRequirement::parseRequirementsFile);
    if (!requirements.mayHaveUnknownItems()
        && requirements.possibleItems().stream().allMatch(DeclaredRequirement::isValid)) {
      return requirements;
    }
    return requirements
        .plus(PartiallyKnownList.unknown())
        .plus(
            PartiallyKnownList.of(flattener.collectReachableStrings(value))
                .asUncertain()
                .flatMap(text ->
                    DeclaredRequirement.parseRequirementsFile(
                        text.matches(".*\\.(txt|in|pip)") ? projectFiles.readText(text) : text)))
        .filter(DeclaredRequirement::isValid);
  }
}
