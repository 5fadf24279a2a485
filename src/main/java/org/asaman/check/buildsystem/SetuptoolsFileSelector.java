package org.asaman.check.buildsystem;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.PredictedWheelContents.ExpectedPresence;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.host.concurrent.Lazy;

/// Selects the modules, data files and scripts that setuptools would put into a wheel.
final class SetuptoolsFileSelector {
  private final BuildSimulationContext context;
  private final ProjectFileReader projectFiles;
  private final PredictedWheelContents predictedContents;
  private final SetuptoolsProjectOptions options;
  private final SetupPyArgumentFlattener converter;
  private final SetuptoolsManifestEvaluator manifest;
  private final boolean hasCustomCommands;
  private final Map<String, String> packageDirs;

  private final Map<String, String> packageNameBySourceDir = new TreeMap<>();

  private final Map<String, String> sourceDirByPackageName = new HashMap<>();
  private final Set<String> optionalPackages = new HashSet<>();

  SetuptoolsFileSelector(
      BuildSimulationContext context, SetuptoolsProjectOptions options, boolean hasCustomCommands) {
    this.hasCustomCommands = hasCustomCommands;
    this.context = context;
    this.options = options;
    projectFiles = context.projectFiles();
    predictedContents = context.predictedContents();
    converter = new SetupPyArgumentFlattener(projectFiles);
    manifest = new SetuptoolsManifestEvaluator(projectFiles);
    packageDirs = new HashMap<>(options.discoveredPackageDirs);
  }

  void addSelectedFiles() {
    PartiallyKnownList<Map.Entry<String, String>> packageDirEntries =
        converter.flatMapEntries(options.get("package_dir"), this::pairWithKey);
    markIncompleteIfUncertain(packageDirEntries)
        .possibleItems()
        .forEach(entry -> packageDirs.put(entry.getKey(), entry.getValue()));
    PartiallyKnownList<String> packageNames = converter.flattenToStrings(options.get("packages"));
    if (packageNames.mayHaveUnknownItems()
        || (!packageNames.isFullyKnown() && options.setupPyAst.isPresent())) {
      predictedContents.markIncomplete();
    }
    PartiallyKnownList<String> modules = readListOption("py_modules");
    if (discoversAutomatically()) {
      SetuptoolsPackageDiscovery.DiscoveryResult discoveryResult =
          new SetuptoolsPackageDiscovery(projectFiles).discoverAutomatically(packageDirs);
      packageNames = PartiallyKnownList.of(discoveryResult.packages());
      modules = PartiallyKnownList.of(discoveryResult.modules());
    }
    predictedContents.isLayoutGuessed |= packageDirEntries.mayHaveUnknownItems();
    if (packageDirEntries.mayHaveUnknownItems()
        && !packageDirs.containsKey("")
        && packageNames.possibleItems().stream()
            .noneMatch(name -> projectFiles.hasDirectory(resolvePackageDirectory(name)))) {
      Stream.of("src", "lib", "Lib", "python")
          .filter(projectFiles::hasDirectory)
          .findFirst()
          .ifPresent(root -> packageDirs.put("", root));
    }
    forEachPossibleItem(packageNames, this::addPackage);
    forEachPossibleItem(modules, this::addModule);
    Set<String> declaredFiles = new HashSet<>(addPackageData());
    if (packageNames.mayHaveUnknownItems()
        || (modules.mayHaveUnknownItems() && predictedContents.files().isEmpty())) {
      addConventionalPackages();
    }
    predictedContents.files().values().forEach(entry -> declaredFiles.add(entry.sourcePath()));
    addManifestData(declaredFiles);
    addScriptsHeadersAndDataFiles();
    addLegacyNamespacePackages();
    if (predictedContents.isIncomplete()) {
      predictedContents.addOptionalPackageFiles(
          projectFiles,
          path -> ArchiveMemberPaths.toModulePath(path).isEmpty() || isInNonPackageDirectory(path));
    }
    Supplier<Set<String>> sdistFiles =
        new Lazy<>(() -> manifest.applyTo(projectFiles.listFiles("")));
    predictedContents.sdistOmissionFilter = path -> !sdistFiles.get().contains(path);
  }

  /// Whether the project leaves it to setuptools to find its packages and modules.
  boolean discoversAutomatically() {
    return Stream.of("packages", "py_modules").allMatch(name -> options.get(name).isNoneOrAbsent())
        && (!options.hasOption("ext_modules") || context.pyproject().has("project"));
  }

  private void addPackage(String name, ExpectedPresence presence) {
    String directory = resolvePackageDirectory(name);
    if (packageNameBySourceDir.put(ArchiveMemberPaths.toDirectoryPath(directory), name) == null
        && presence != ExpectedPresence.ALWAYS) {
      optionalPackages.add(name);
    }
    // `setup.py` is optional, because setuptools omits it from a package only when the script is
    // run directly.
    for (String path : projectFiles.globFiles(directory + "/*.py", false)) {
      addPackageFile(name, path, path.equals("setup.py") ? ExpectedPresence.OPTIONAL : presence);
    }
  }

  private void addModule(String name, ExpectedPresence presence) {
    String path = name.replace('.', '/');
    String parentPackage = ArchiveMemberPaths.normalize(ArchiveMemberPaths.parentDirectory(path));
    Stream.of(ArchiveMemberPaths.fileName(path), parentPackage.isEmpty() ? "" : "__init__")
        .map(file -> ArchiveMemberPaths.join(resolvePackageDirectory(parentPackage), file + ".py"))
        .filter(projectFiles::hasFile)
        .forEach(file -> addPackageFile(parentPackage, file, presence));
  }

  private void addConventionalPackages() {
    if (packageDirs.containsKey("")) {
      PythonPackageAutoDiscovery.addDiscoveredPackages(
          context, List.of(ArchiveMemberPaths.normalize(packageDirs.get(""))));
    } else {
      PythonPackageAutoDiscovery.addDiscoveredPackages(context);
    }
    packageDirs.forEach((name, path) -> {
      if (!name.isEmpty()) {
        PythonPackageAutoDiscovery.addModuleOrPackage(context, path, name.replace('.', '/'), false);
      }
    });
  }

  private void addLegacyNamespacePackages() {
    Set<String> namespaces = predictedContents.legacyNamespacePackages;
    namespaces.addAll(readListOption("namespace_packages").possibleItems());
    // setuptools replaces the `__init__.py` of a legacy namespace package with a `-nspkg.pth` file.
    predictedContents.removeIf((wheelPath, _) ->
        wheelPath.endsWith("/__init__.py")
            && namespaces.contains(
                ArchiveMemberPaths.toModulePath(wheelPath).orElseThrow().replace('/', '.')));
  }

  /// Returns true if the Python file is inside a subdirectory without an `__init__.py`. setuptools
  /// treats such a file as data rather than as a module.
  private boolean isInNonPackageDirectory(String modulePath) {
    return ArchiveMemberPaths.ancestorDirectories(modulePath).stream()
        .takeWhile(
            directory -> !directory.isEmpty() && !packageNameBySourceDir.containsKey(directory))
        .anyMatch(directory -> !projectFiles.hasFile(directory + "__init__.py"));
  }

  private PartiallyKnownList<String> readListOption(String name) {
    return markIncompleteIfUncertain(converter.flattenToStrings(options.get(name)));
  }

  private <T> PartiallyKnownList<T> markIncompleteIfUncertain(PartiallyKnownList<T> list) {
    if (!list.isFullyKnown()) {
      predictedContents.markIncomplete();
    }
    return list;
  }

  private static <T> void forEachPossibleItem(
      PartiallyKnownList<T> list, BiConsumer<T, ExpectedPresence> action) {
    Set<T> certainItems = new HashSet<>(list.certainItems());
    for (T item : new LinkedHashSet<>(list.possibleItems())) {
      action.accept(
          item, certainItems.contains(item) ? ExpectedPresence.ALWAYS : ExpectedPresence.OPTIONAL);
    }
  }

  private String resolvePackageDirectory(String packageName) {
    String path = ArchiveMemberPaths.toDirectoryPath(packageName.replace('.', '/'));
    for (String directory : listSelfAndAncestors(path)) {
      String key = ArchiveMemberPaths.normalize(directory);
      String packageDir = packageDirs.getOrDefault(key.replace('/', '.'), packageDirs.get(key));
      if (packageDir != null) {
        return ArchiveMemberPaths.join(packageDir, path.substring(directory.length()));
      }
    }
    return ArchiveMemberPaths.normalize(path);
  }

  private void addPackageFile(String packageName, String path, ExpectedPresence presence) {
    String sourceDirectory =
        sourceDirByPackageName.computeIfAbsent(
            packageName, name -> ArchiveMemberPaths.toDirectoryPath(resolvePackageDirectory(name)));
    List<String> directories = listSelfAndAncestors(sourceDirectory);
    String commonAncestor = directories.stream().filter(path::startsWith).findFirst().orElseThrow();
    String relativePath =
        "../".repeat(directories.indexOf(commonAncestor)) + path.substring(commonAncestor.length());
    predictedContents.addFile(
        packageName.replace('.', '/') + "/" + relativePath,
        path,
        optionalPackages.contains(packageName) ? ExpectedPresence.OPTIONAL : presence);
  }

  /// Returns a directory and then the directories that contain it, nearest first.
  private static List<String> listSelfAndAncestors(String directory) {
    return ArchiveMemberPaths.ancestorDirectories(directory + "file");
  }

  /// Reads the file globs that a setuptools option such as `package_data` lists for each package.
  private Map<String, Map<String, ExpectedPresence>> readPatternsByPackage(String option) {
    // The package name `""` means all packages. A glob is `OPTIONAL` if only some builds use it.
    Map<String, Map<String, ExpectedPresence>> patterns = new HashMap<>();
    forEachPossibleItem(
        markIncompleteIfUncertain(converter.flatMapEntries(options.get(option), this::pairWithKey)),
        (entry, presence) ->
            patterns
                .computeIfAbsent(entry.getKey(), _ -> new HashMap<>())
                .put(entry.getValue(), presence));
    return patterns;
  }

  private Set<String> addPackageData() {
    Map<String, Map<String, ExpectedPresence>> patterns = readPatternsByPackage("package_data");
    Map<String, Map<String, ExpectedPresence>> excludePatterns =
        readPatternsByPackage("exclude_package_data");
    Set<String> addedFiles = new HashSet<>();
    // A custom command may reassign `package_data`, for example to select files per platform.
    boolean mayOverridePackageData =
        hasCustomCommands
            && options.setupPyAst.stream()
                .flatMap(script -> script.walk().stream())
                .anyMatch(node -> node.is(PythonAstNode.Kind.ATTRIBUTE, "package_data"));
    packageNameBySourceDir.forEach((sourceDirectory, packageName) -> {
      // setuptools includes `*.pyi` and `py.typed` automatically only since version 69, so these
      // files are optional.
      Map<String, ExpectedPresence> packagePatterns =
          new HashMap<>(
              Map.of("*.pyi", ExpectedPresence.OPTIONAL, "py.typed", ExpectedPresence.OPTIONAL));
      Stream.of("", packageName)
          .forEach(key -> packagePatterns.putAll(patterns.getOrDefault(key, Map.of())));
      packagePatterns.forEach((pattern, presence) -> {
        boolean mayBeDropped = mayOverridePackageData && presence == ExpectedPresence.ALWAYS;
        for (String path : projectFiles.globFiles(sourceDirectory + pattern, false)) {
          if (!isExcluded(excludePatterns, sourceDirectory, packageName, path)) {
            addPackageFile(packageName, path, mayBeDropped ? ExpectedPresence.LISTED : presence);
            addedFiles.add(path);
          }
        }
      });
    });
    return addedFiles;
  }

  private boolean isExcluded(
      Map<String, Map<String, ExpectedPresence>> excludePatterns,
      String sourceDirectory,
      String packageName,
      String path) {
    return Stream.of("", packageName)
        .flatMap(key -> excludePatterns.getOrDefault(key, Map.of()).entrySet().stream())
        .anyMatch(pattern ->
            pattern.getValue() == ExpectedPresence.ALWAYS
                && projectFiles.fnmatch(sourceDirectory + pattern.getKey(), path));
  }

  /// Predicts the data files that setuptools' `include_package_data` option adds to the wheel. Each
  /// file in the sdist's file list goes to the nearest enclosing package.
  private void addManifestData(Set<String> alreadySelectedFiles) {
    Optional<Boolean> includePackageData = options.get("include_package_data").evaluateAsBoolean();
    if (!includePackageData.orElse(true)) {
      return;
    }
    Map<String, Map<String, ExpectedPresence>> excludePatterns =
        readPatternsByPackage("exclude_package_data");
    boolean areOptionsFullyKnown =
        includePackageData.isPresent()
            && converter
                .flatMapEntries(
                    options.get("exclude_package_data"),
                    (_, globs) -> converter.flattenToStrings(globs))
                .isFullyKnown();
    // setuptools compares paths as plain strings, and its versions differ in whether they keep the
    // `./` in `./src`.
    boolean isRootPackageDirDot = ".".equals(packageDirs.get(""));
    boolean hasAmbiguousPaths =
        packageDirs.values().stream().anyMatch(path -> path.startsWith("./"))
            || manifest.hasDotRelativePaths();
    // A package in the project root receives data files only with `packages=[""]`. With a
    // `package_dir` entry, the root's spelling does not match the manifest paths.
    boolean rootPackageReceivesData =
        packageDirs.values().stream().map(ArchiveMemberPaths::normalize).noneMatch(String::isEmpty);
    ExpectedPresence listedPresence =
        hasCustomCommands ? ExpectedPresence.LISTED : ExpectedPresence.ALWAYS;
    ExpectedPresence presence =
        areOptionsFullyKnown && !hasAmbiguousPaths ? listedPresence : ExpectedPresence.OPTIONAL;
    Stream<String> manifestFiles =
        listInitialManifestFiles().stream()
            .filter(line -> hasAmbiguousPaths || isRootPackageDirDot == line.startsWith("./"))
            .map(line -> line.replaceFirst("^\\./", ""))
            .filter(projectFiles.tree::hasFile);
    Stream<String> selectedModules =
        alreadySelectedFiles.stream().filter(path -> path.endsWith(".py"));
    for (String path :
        isRootPackageDirDot && !hasAmbiguousPaths
            ? manifestFiles.toList()
            : manifest.applyTo(Stream.concat(selectedModules, manifestFiles).toList())) {
      ArchiveMemberPaths.ancestorDirectories(path).stream()
          .filter(directory ->
              packageNameBySourceDir.containsKey(directory)
                  && (rootPackageReceivesData || !directory.isEmpty()))
          .findFirst()
          .ifPresent(sourceDirectory -> {
            String packageName = packageNameBySourceDir.getOrDefault(sourceDirectory, "");
            if (!(path.endsWith(".py")
                    && ArchiveMemberPaths.parentDirectory(path).equals(sourceDirectory))
                && !isExcluded(excludePatterns, sourceDirectory, packageName, path)) {
              addPackageFile(packageName, path, presence);
            }
          });
    }
  }

  /// Returns the file list that setuptools starts from before applying `MANIFEST.in`.
  private List<String> listInitialManifestFiles() {
    // In a Git checkout, a plugin such as setuptools-scm lists every tracked file. An sdist
    // supplies the list in `SOURCES.txt`.
    if (projectFiles.tree instanceof CommitFileTree) {
      return hasVcsPlugin() ? projectFiles.listFiles("") : List.of();
    }
    String eggInfoName =
        context
            .pyproject()
            .tableAt("project")
            .optionalString("name")
            .or(() -> options.get("name").asText())
            .map(text -> text.replaceAll("[^A-Za-z0-9.]+", "_") + ".egg-info")
            .orElse("");
    return projectFiles.listChildren(packageDirs.getOrDefault("", "")).stream()
        .filter(path ->
            eggInfoName.isEmpty()
                ? EggInfoMetadata.isEggInfoOfRelease(projectFiles.release, path)
                : ArchiveMemberPaths.fileName(path).equals(eggInfoName))
        .flatMap(path -> projectFiles.readText(path + "/SOURCES.txt").lines())
        .toList();
  }

  /// Whether a plugin such as setuptools-scm adds every tracked file to the sdist.
  boolean hasVcsPlugin() {
    return options.hasOption("use_scm_version")
        || options.hasOption("pbr")
        || Stream.concat(
                context.buildRequirementNames().stream(),
                converter.flattenToStrings(options.get("setup_requires")).possibleItems().stream()
                    .map(line -> DeclaredRequirement.parse(line).requiredPackage().name()))
            .anyMatch(requirementName -> requirementName.matches("setuptools-(scm|git)|pbr"));
  }

  private void addScriptsHeadersAndDataFiles() {
    PartiallyKnownList<String> scripts = readListOption("scripts");
    forEachPossibleItem(
        scripts, (path, presence) -> addFileToDirectory(InstalledLayout.SCRIPTS, path, presence));
    if (scripts.mayHaveUnknownItems()) {
      Stream.of("bin/*", "scripts/*")
          .flatMap(pattern -> projectFiles.globFiles(pattern, false).stream())
          .filter(context.buildScripts()::hasStringLiteral)
          .forEach(
              path -> addFileToDirectory(InstalledLayout.SCRIPTS, path, ExpectedPresence.OPTIONAL));
    }
    forEachPossibleItem(
        readListOption("headers"),
        (path, presence) -> addFileToDirectory(InstalledLayout.HEADERS, path, presence));
    PartiallyKnownList<Map.Entry<String, String>> dataFiles =
        markIncompleteIfUncertain(
            converter.flatMapAlternatives(options.get("data_files"), this::readDataFilesOption));
    forEachPossibleItem(
        dataFiles,
        (file, presence) -> {
          String root = file.getKey().startsWith("/") ? "" : InstalledLayout.ENVIRONMENT_ROOT;
          addFileToDirectory(root + file.getKey(), file.getValue(), presence);
        });
    if (dataFiles.mayHaveUnknownItems()) {
      for (String path : projectFiles.tree.paths()) {
        if (path.matches("(.*/)?man/(.*/)?[^/]+\\.\\d")) {
          String directory = "share/man/man" + path.charAt(path.length() - 1);
          addFileToDirectory(
              InstalledLayout.ENVIRONMENT_ROOT + directory, path, ExpectedPresence.OPTIONAL);
        }
      }
    }
  }

  private PartiallyKnownList<Map.Entry<String, String>> readDataFilesOption(
      SetupPyExpressionValue value) {
    return value instanceof SetupPyExpressionValue.ListValue list
        ? PartiallyKnownList.concat(
            list.items().stream()
                .map(item -> converter.flatMapAlternatives(item, this::readDataFilesItem)))
        : converter.flatMapEntries(value, this::pairWithKey);
  }

  /// Reads one item of `data_files`: a `(directory, files)` pair, or a file without a directory.
  private PartiallyKnownList<Map.Entry<String, String>> readDataFilesItem(
      SetupPyExpressionValue item) {
    if (item instanceof SetupPyExpressionValue.ListValue(List<SetupPyExpressionValue> pair, _)
        && pair.size() == 2) {
      return pair.getFirst()
          .asText()
          .map(targetDirectory -> pairWithKey(targetDirectory, pair.getLast()))
          .orElse(PartiallyKnownList.unknown());
    }
    return pairWithKey("", item);
  }

  private void addFileToDirectory(String targetDirectory, String path, ExpectedPresence presence) {
    if (projectFiles.hasFile(path)) {
      predictedContents.addFile(
          targetDirectory + "/" + ArchiveMemberPaths.fileName(path),
          ArchiveMemberPaths.normalize(path),
          presence);
    }
  }

  private PartiallyKnownList<Map.Entry<String, String>> pairWithKey(
      String key, SetupPyExpressionValue strings) {
    return converter.flattenToStrings(strings).map(text -> Map.entry(key, text));
  }
}
