package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.host.concurrent.Lazy;

/// Predicts the wheel that hatchling builds, from `[tool.hatch]`, `hatch.toml`, `.gitignore` and
/// `.hgignore`.
final class HatchlingBackendSimulator implements BuildBackendSimulator {
  /// The hatch hooks that only write a version file or the package description.
  private static final Set<String> METADATA_ONLY_HOOKS =
      Set.of(
          "vcs", "version", "fancy-pypi-readme", "docstring-description", "versioningit-onbuild");

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    TomlTableReader hatchToml = context.projectFiles().readToml("hatch.toml");
    TomlTableReader buildSettings = readHatchSection(hatchToml, context.pyproject(), "build");
    HatchlingFileSelector wheelSelector =
        new HatchlingFileSelector(context, buildSettings, "wheel", false);
    PredictedWheelContents predictedContents = context.predictedContents();
    Map<String, String> selectedFiles = wheelSelector.selectFiles();
    selectedFiles.forEach(predictedContents::addFile);
    if (wheelSelector.hasNegatedExcludes()) {
      new HatchlingFileSelector(context, buildSettings, "wheel", true)
          .selectFiles()
          .forEach(predictedContents::addOptionalFile);
    }
    if (context.projectFiles().tree instanceof SdistFileTree
        && Stream.of("sources", "packages").noneMatch(buildSettings.tableAt("targets.sdist")::has)
        && selectedFiles.keySet().stream().noneMatch(path -> path.endsWith(".py"))) {
      addFilesFromOriginalLayout(context, buildSettings, wheelSelector);
    }
    BiConsumer<String, String> addSharedFiles =
        (key, wheelDirectory) ->
            wheelSelector
                .selectExplicitPaths(buildSettings.tableAt("targets.wheel." + key).toStringMap())
                .forEach(
                    (path, source) -> predictedContents.addFile(wheelDirectory + path, source));
    addSharedFiles.accept("shared-data", InstalledLayout.ENVIRONMENT_ROOT);
    addSharedFiles.accept("shared-scripts", InstalledLayout.SCRIPTS);
    addSharedFiles.accept("extra-metadata", InstalledLayout.DIST_INFO + "extra_metadata/");
    Supplier<Set<String>> sdistFiles =
        new Lazy<>(() ->
            new HatchlingFileSelector(context, buildSettings, "sdist", false).selectSources());
    predictedContents.sdistOmissionFilter = path -> !sdistFiles.get().contains(path);
    for (TomlTableReader buildHooks :
        List.of(buildSettings.tableAt("hooks"), buildSettings.tableAt("targets.wheel.hooks"))) {
      buildHooks.keys().forEach(name -> simulateBuildHook(context, name, buildHooks.table(name)));
    }
    predictedContents.versionFiles.stream()
        .filter(context.projectFiles()::hasFile)
        .forEach(
            path -> predictedContents.addOptionalFile(wheelSelector.toArchivePath(path), path));
    List.copyOf(predictedContents.versionFiles)
        .forEach(path -> predictedContents.versionFiles.add(wheelSelector.toArchivePath(path)));
    if (predictedContents.isIncomplete()) {
      if (predictedContents.files().isEmpty()) {
        PythonPackageAutoDiscovery.addDiscoveredPackages(context);
      }
      predictedContents.addOptionalPackageFiles(
          context.projectFiles(), path -> !wheelSelector.isExplicitlyExcluded(path));
    }
    TomlTableReader metadataHooks =
        readHatchSection(hatchToml, context.pyproject(), "metadata").tableAt("hooks");
    if (metadataHooks.has("custom")) {
      addCustomHook(context, metadataHooks.tableAt("custom"));
    }
    DeclaredProjectMetadata metadata =
        DeclaredProjectMetadata.fromPyproject(
            context.pyproject(),
            DeclaredProjectMetadata.UNKNOWN.withAdditional(
                readRequirementsTxtHook(context, metadataHooks.tableAt("requirements_txt")),
                PartiallyKnownList.unknown()));
    // A build hook that mentions `dependencies` may add requirements, so mark the requirement list
    // as incomplete.
    return context.buildScripts().hasStringLiteral("dependencies")
        ? metadata.withAdditional(PartiallyKnownList.unknown(), PartiallyKnownList.of(List.of()))
        : metadata;
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    TomlTableReader hatchToml = context.projectFiles().readToml("hatch.toml");
    TomlTableReader settings = readHatchSection(hatchToml, context.pyproject(), "build");
    boolean usesHatchToml = hatchToml.has("build");
    List<Hint> hints = new ArrayList<>();
    for (String target : List.of("sdist", "wheel")) {
      HatchlingFileSelector selector = new HatchlingFileSelector(context, settings, target, false);
      if (selector.selectSources().stream().anyMatch(folder::contains)) {
        // A target's list replaces the global one, so the hint must repeat that.
        hints.add(
            folder.listHint(
                usesHatchToml ? hatchToml : context.pyproject(),
                (usesHatchToml ? "" : "tool.hatch.") + "build.targets." + target,
                "exclude",
                UnwantedFolder.append(selector.readListOption("exclude"), "/" + folder.path())));
      }
    }
    return hints;
  }

  /// Predicts the wheel's files for a build from the project's checkout. The sdist can have a
  /// different layout, such as `pkg` instead of `src/pkg`.
  private static void addFilesFromOriginalLayout(
      BuildSimulationContext context,
      TomlTableReader buildSettings,
      HatchlingFileSelector wheelSelector) {
    // Hatch's global `sources` and `packages` options also move files in the sdist. A build from
    // such an sdist no longer finds those files, so the published wheel must have been built from
    // the original layout.
    FileTree sdist = context.projectFiles().tree;
    TreeMap<String, String> sdistPathByOriginalPath =
        new TreeMap<>(
            new HatchlingFileSelector(context, buildSettings, "sdist", false)
                .findRelocatedFiles(wheelSelector));
    sdist.paths().forEach(path -> sdistPathByOriginalPath.put(path, path));
    FileTreeWithRenamedPaths originalLayout =
        new FileTreeWithRenamedPaths(sdist, sdistPathByOriginalPath);
    new HatchlingFileSelector(context.withFiles(originalLayout), buildSettings, "wheel", false)
        .selectFiles()
        .forEach((path, source) -> {
          if (!FileKind.runsAtPythonStartup(path)) {
            context.predictedContents().addFile(path, originalLayout.originalPath(source));
          }
        });
  }

  /// Returns the named section of `hatch.toml`, falling back to the same section under
  /// `[tool.hatch]` in `pyproject.toml`.
  static TomlTableReader readHatchSection(
      TomlTableReader hatchToml, TomlTableReader pyproject, String name) {
    return (hatchToml.has(name) ? hatchToml : pyproject.tableAt("tool.hatch")).tableAt(name);
  }

  private static void simulateBuildHook(
      BuildSimulationContext context, String name, TomlTableReader hook) {
    PredictedWheelContents predictedContents = context.predictedContents();
    if (METADATA_ONLY_HOOKS.contains(name)) {
      hook.optionalString(name.equals("version") ? "path" : "version-file")
          .map(ArchiveMemberPaths::normalize)
          .ifPresent(predictedContents.versionFiles::add);
      if (name.equals("vcs")) {
        predictedContents.addVersionTemplate(
            hook.optionalString("version-file"), hook.optionalString("template"));
      }
      return;
    }
    predictedContents.markIncomplete();
    context.buildScripts().addPlugin(name);
    if (name.equals("mypyc")) {
      predictedContents.nativeBinaries.usesMypyc = true;
      GitignorePatterns includePatterns =
          GitignorePatterns.parse(hook.strings("include").stream(), context.projectFiles());
      GitignorePatterns excludePatterns =
          GitignorePatterns.parse(hook.strings("exclude").stream(), context.projectFiles());
      predictedContents.markCompiledIf((_, sourcePath) ->
          (includePatterns.rules().isEmpty() || includePatterns.matches(sourcePath))
              && !excludePatterns.matches(sourcePath));
      return;
    }
    if (name.equals("custom")) {
      addCustomHook(context, hook);
    }
    predictedContents.nativeBinaries.inferFromNativeSources(context.projectFiles());
  }

  private static void addCustomHook(BuildSimulationContext context, TomlTableReader hook) {
    context.buildScripts().addEntryScript(hook.optionalString("path").orElse("hatch_build.py"));
  }

  /// Reads the requirements from the files configured for the hatch-requirements-txt plugin.
  private static PartiallyKnownList<DeclaredRequirement> readRequirementsTxtHook(
      BuildSimulationContext context, TomlTableReader hookSettings) {
    Function<String, Stream<DeclaredRequirement>> requirementsReader =
        file -> DeclaredRequirement.parseRequirementsFile(context.projectFiles().readText(file));
    return PartiallyKnownList.ofAll(
        hookSettings.strings("files").stream().flatMap(requirementsReader),
        hookSettings.stringOrStrings("filename").stream().flatMap(requirementsReader),
        DeclaredRequirement.parseExtrasTable(
            hookSettings.tableAt("optional-dependencies"), requirementsReader));
  }
}
