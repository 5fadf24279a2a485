package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents.ExpectedPresence;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.InstalledLayout;

/// Predicts the wheel that maturin builds: the project's Python packages, plus the extension module
/// or executables compiled from the Rust crate.
final class MaturinBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    ProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    TomlTableReader settings = context.pyproject().tableAt("tool.maturin");
    List<String> packages = new ArrayList<>(settings.strings("python-packages"));
    boolean usesSrcLayout =
        projectFiles.hasFile("rust/Cargo.toml")
            && Stream.concat(packages.stream(), Stream.of(context.projectName().replace('-', '_')))
                .anyMatch(name -> projectFiles.hasFile("src/" + name + "/__init__.py"));
    String manifestPath =
        findConfiguredManifestPath(context.pyproject())
            .orElse(
                projectFiles.hasFile("rust/Cargo.toml")
                        && (usesSrcLayout || settings.has("python-source"))
                    ? "rust/Cargo.toml"
                    : "Cargo.toml");
    UnaryOperator<String> toSdistPath = UnaryOperator.identity();
    if (projectFiles.tree instanceof CommitFileTree commit) {
      manifestPath = commit.toRootRelativePath(manifestPath);
      toSdistPath = commit::toSdistPath;
    }
    TomlTableReader cargoManifest = projectFiles.readToml(manifestPath);
    Predicate<String> belongsToProject =
        path ->
            !(projectFiles.tree instanceof CommitFileTree commit)
                || !commit.isAddedFromWorkspace(path)
                || settings.optionalString("python-source").orElse("").startsWith("..");
    TomlTableReader legacySettings = cargoManifest.tableAt("package.metadata.maturin");
    String pythonSourceRoot =
        settings
            .optionalString("python-source")
            .or(() -> legacySettings.optionalString("python-source"))
            .map(toSdistPath)
            .orElse(usesSrcLayout ? "src" : "");
    String moduleName =
        settings
            .optionalString("module-name")
            .or(() -> legacySettings.optionalString("name"))
            .or(() -> cargoManifest.tableAt("lib").optionalString("name"))
            .orElse(context.projectName())
            .replace('-', '_');
    String topLevelPackage = ArchiveMemberPaths.topLevelName(moduleName);
    String packageDirectory = ArchiveMemberPaths.join(pythonSourceRoot, topLevelPackage);
    boolean hasPackage =
        projectFiles.hasDirectory(packageDirectory)
            && projectFiles.listFiles(packageDirectory).stream().anyMatch(belongsToProject)
            && (projectFiles.hasFile(packageDirectory + "/__init__.py")
                || !projectFiles.hasFile(packageDirectory + "/Cargo.toml"));
    Set<MaturinExtensionLayout> layouts =
        MaturinExtensionLayout.find(
            settings,
            moduleName,
            hasPackage ? List.copyOf(projectFiles.listFiles(packageDirectory)) : List.of());
    ExpectedPresence presence =
        layouts.size() == 1 ? ExpectedPresence.ALWAYS : ExpectedPresence.OPTIONAL;
    if (layouts.contains(MaturinExtensionLayout.IN_PACKAGE)) {
      addPythonPackages(context, pythonSourceRoot, List.of(topLevelPackage), presence);
    }
    addPythonPackages(context, pythonSourceRoot, packages, ExpectedPresence.ALWAYS);
    addIncludedFiles(projectFiles, predictedContents, pythonSourceRoot, settings);
    context.addFilesToWheel(
        settings.optionalString("data").orElse(moduleName + ".data"),
        InstalledLayout.DATA,
        _ -> true);
    String extensionPath =
        moduleName.contains(".")
            ? moduleName.replace('.', '/')
            : topLevelPackage + "/" + topLevelPackage;
    if (layouts.contains(MaturinExtensionLayout.TOP_LEVEL)) {
      addTopLevelExtension(context, pythonSourceRoot, topLevelPackage);
    }
    if (!layouts.equals(Set.of(MaturinExtensionLayout.TOP_LEVEL))) {
      predictedContents.nativeBinaries.extensionModules.add(extensionPath);
      String parent = ArchiveMemberPaths.parentDirectory(extensionPath);
      predictedContents.addPackageDirectory(
          parent, ArchiveMemberPaths.join(pythonSourceRoot, parent));
    }
    if (layouts.contains(MaturinExtensionLayout.WRAPPED)) {
      addGeneratedPackage(context, extensionPath, manifestPath, presence);
    }

    GitignorePatterns excludePatterns =
        GitignorePatterns.parse(readPatternsForFormat(settings, "exclude", "wheel"), projectFiles);
    predictedContents.removeIf((wheelPath, sourcePath) ->
        excludePatterns.matches(wheelPath)
            || excludePatterns.matches(sourcePath)
            || !(belongsToProject.test(sourcePath) || sourcePath.endsWith(".pyi")));
    predictedContents.sdistOmissionFilter =
        GitignorePatterns.parse(readPatternsForFormat(settings, "exclude", "sdist"), projectFiles)
            ::matches;
    String crateDirectory = ArchiveMemberPaths.parentDirectory(manifestPath);
    addExecutables(context, cargoManifest, crateDirectory);
    context.buildScripts().addEntryScript(crateDirectory + "build.rs");
    // These binding generators create files whose names are known only at build time, so allow
    // additional files in the wheel.
    if (settings.optionalString("bindings").orElse("").matches("cffi|uniffi")) {
      predictedContents.markIncomplete();
      predictedContents.nativeBinaries.mayHaveUnknownBinaries = true;
    }
    return context.readProjectTable();
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    ProjectFileReader projectFiles = context.projectFiles();
    TomlTableReader settings = context.pyproject().tableAt("tool.maturin");
    // By default, the sdist has the files that Cargo would publish of the crate.
    TomlTableReader crate = projectFiles.readToml("Cargo.toml").tableAt("package");
    boolean isRootCrate =
        !crate.keys().isEmpty()
            && findConfiguredManifestPath(context.pyproject())
                .orElse("Cargo.toml")
                .equals("Cargo.toml");
    boolean hasIncludeList = !crate.isTable("include") && !crate.strings("include").isEmpty();
    String listKey = hasIncludeList ? "include" : "exclude";
    GitignorePatterns crateList =
        GitignorePatterns.parse(
            crate.isTable(listKey) ? Stream.empty() : crate.strings(listKey).stream(),
            projectFiles);
    boolean usesGit = settings.optionalString("sdist-generator").equals(Optional.of("git"));
    List<String> excludePatterns =
        settings.mapStringsAndTables("exclude", path -> path, entry -> entry.string("path"));
    GitignorePatterns excludes = GitignorePatterns.parse(excludePatterns.stream(), projectFiles);
    boolean isIncluded =
        folder.filesInGit().stream()
            .anyMatch(path ->
                (usesGit || (isRootCrate && crateList.matches(path) == hasIncludeList))
                    && !excludes.matches(path));
    List<Object> patterns =
        new ArrayList<>(
            settings.<Object>mapStringsAndTables("exclude", path -> path, TomlTableReader::toMap));
    patterns.add(folder.path() + "/*");
    return isIncluded
        ? List.of(folder.listHint(context.pyproject(), "tool.maturin", "exclude", patterns))
        : List.of();
  }

  private static void addPythonPackages(
      BuildSimulationContext context,
      String pythonSourceRoot,
      List<String> packages,
      ExpectedPresence presence) {
    ProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    Map<String, GitignorePatterns> ignoreFileCache = new HashMap<>();
    for (String path :
        packages.stream()
            .flatMap(name -> projectFiles.listFiles(pythonSourceRoot + "/" + name).stream())
            .toList()) {
      if (!isIgnored(projectFiles, path, ".ignore", ignoreFileCache)) {
        // The file may or may not be in the wheel: maturin applies `.gitignore` only inside a Git
        // repository, and old maturin versions skip compiled files.
        boolean mayBeOmitted =
            isIgnored(projectFiles, path, ".gitignore", ignoreFileCache)
                || path.matches(".*\\.(so|pyd|pyc|dll|dylib)");
        predictedContents.addFile(
            ProjectFileReader.relativize(pythonSourceRoot, path),
            path,
            mayBeOmitted ? ExpectedPresence.OPTIONAL : presence);
      }
    }
  }

  private static void addIncludedFiles(
      ProjectFileReader projectFiles,
      PredictedWheelContents predictedContents,
      String pythonSourceRoot,
      TomlTableReader settings) {
    readPatternsForFormat(settings, "include", "wheel")
        .flatMap(pattern ->
            (projectFiles.globFiles(pattern, true).isEmpty()
                    ? projectFiles.globFiles(pythonSourceRoot + "/" + pattern, true)
                    : projectFiles.globFiles(pattern, true))
                .stream())
        .forEach(path -> {
          // Only newer maturin versions strip the `python-source` prefix from an included file, so
          // allow both paths.
          String relativePath = ProjectFileReader.relativize(pythonSourceRoot, path);
          // Some maturin versions omit top-level files and files outside `python-source`, so such
          // files are optional.
          predictedContents.addFile(
              relativePath,
              path,
              ArchiveMemberPaths.normalize(pythonSourceRoot).isEmpty() && path.contains("/")
                  ? ExpectedPresence.ALWAYS
                  : ExpectedPresence.OPTIONAL);
          predictedContents.addOptionalFile(path, path);
        });
  }

  /// Predicts the `__init__.py` and `__init__.pyi` files that maturin adds to the wheel of a pure
  /// Rust project.
  private static void addGeneratedPackage(
      BuildSimulationContext context,
      String extensionPath,
      String manifestPath,
      ExpectedPresence presence) {
    PredictedWheelContents predictedContents = context.predictedContents();
    String directory = ArchiveMemberPaths.parentDirectory(extensionPath);
    String name = ArchiveMemberPaths.fileName(extensionPath);
    predictedContents.generatedTextByPath.put(
        directory + "__init__.py",
        "from .@ import *\n\n__doc__ = @.__doc__\nif hasattr(@, \"__all__\"):\n    __all__ = @.__all__"
            .replace("@", name));
    // Also look for the type stub next to `Cargo.toml`. In the sdist of a Cargo workspace,
    // `pyproject.toml` moves to the root but the stub stays in the crate.
    String stubInCrate = ArchiveMemberPaths.parentDirectory(manifestPath) + name + ".pyi";
    Stream.of(name + ".pyi", ArchiveMemberPaths.normalize(stubInCrate))
        .filter(context.projectFiles()::hasFile)
        .findFirst()
        .ifPresent(stub -> predictedContents.addFile(directory + "__init__.pyi", stub, presence));
  }

  /// Adds a top-level extension module to the predicted wheel, with the type stubs from `NAME.pyi`
  /// or the directory `NAME/`. The stubs are optional, because maturin can generate stubs instead.
  private static void addTopLevelExtension(
      BuildSimulationContext context, String pythonSourceRoot, String name) {
    context.predictedContents().nativeBinaries.extensionModules.add(name);
    for (String stubs : List.of(name + ".pyi", name)) {
      for (String path :
          context.projectFiles().listFiles(ArchiveMemberPaths.join(pythonSourceRoot, stubs))) {
        if (path.endsWith(".pyi") || path.endsWith("/py.typed")) {
          context
              .predictedContents()
              .addOptionalFile(ProjectFileReader.relativize(pythonSourceRoot, path), path);
        }
      }
    }
  }

  private static void addExecutables(
      BuildSimulationContext context, TomlTableReader cargoManifest, String crateDirectory) {
    Set<String> executables = context.predictedContents().nativeBinaries.executables;
    for (TomlTableReader binTarget : cargoManifest.tables("bin")) {
      binTarget.optionalString("name").ifPresent(executables::add);
    }
    cargoManifest
        .tableAt("package")
        .optionalString("name")
        .filter(_ -> context.projectFiles().hasFile(crateDirectory + "src/main.rs"))
        .ifPresent(executables::add);
    for (String path : context.projectFiles().listChildren(crateDirectory + "src/bin")) {
      executables.add(ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path)));
    }
  }

  private static boolean isIgnored(
      ProjectFileReader projectFiles,
      String path,
      String ignoreFileName,
      Map<String, GitignorePatterns> ignoreFileCache) {
    return ArchiveMemberPaths.ancestorDirectories(path).stream()
        .filter(directory -> projectFiles.hasFile(directory + ignoreFileName))
        .anyMatch(directory ->
            ignoreFileCache
                .computeIfAbsent(
                    directory + ignoreFileName,
                    file ->
                        GitignorePatterns.parse(projectFiles.readText(file).lines(), projectFiles))
                .matches(path.substring(directory.length())));
  }

  private static Stream<String> readPatternsForFormat(
      TomlTableReader settings, String key, String format) {
    Function<TomlTableReader, String> readTable =
        entry ->
            entry.has("from")
                    || (entry.has("format") && !entry.stringOrStrings("format").contains(format))
                ? ""
                : entry.string("path");
    return settings.mapStringsAndTables(key, path -> path, readTable).stream()
        .filter(path -> !path.isEmpty());
  }

  /// Returns the path of `Cargo.toml` from `tool.maturin.manifest-path`, if set.
  static Optional<String> findConfiguredManifestPath(TomlTableReader pyproject) {
    return pyproject.tableAt("tool.maturin").optionalString("manifest-path");
  }
}
