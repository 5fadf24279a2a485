package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.InstalledLayout;

/// Predicts the files and metadata of the wheel that pdm-backend would build for a project.
final class PdmBackendSimulator implements BuildBackendSimulator {
  private static final Comparator<String> BY_SPECIFICITY =
      Comparator.comparingInt((String pattern) -> splitIntoSegments(pattern).size())
          .thenComparingInt(pattern ->
              -splitIntoSegments(pattern).stream()
                  .mapToInt(segment ->
                      segment.equals("**") ? 2 : PathGlobMatcher.containsWildcard(segment) ? 1 : 0)
                  .sum());

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    ProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    TomlTableReader pdmSettings = context.pyproject().tableAt("tool.pdm");
    // The older pdm-pep517 backend kept the build options directly in `[tool.pdm]`, where `build`
    // was the path of a script.
    TomlTableReader buildSettings =
        pdmSettings.isTable("build") ? pdmSettings.table("build") : pdmSettings;
    List<String> includes = new ArrayList<>(buildSettings.strings("includes"));
    List<String> excludes = new ArrayList<>(buildSettings.strings("excludes"));
    boolean usesSrcLayout =
        includes.isEmpty()
            ? projectFiles.hasDirectory("src")
            : includes.stream().anyMatch(path -> splitIntoSegments(path).getFirst().equals("src"))
                && !excludes.contains("src")
                && !excludes.contains("src/");
    String packageRoot =
        buildSettings.optionalString("package-dir").orElse(usesSrcLayout ? "src" : "");
    if (includes.isEmpty()) {
      projectFiles.listChildren(packageRoot).stream()
          .filter(path ->
              projectFiles.hasFile(path + "/__init__.py")
                  || (path.endsWith("-stubs") && projectFiles.hasFile(path + "/__init__.pyi")))
          .forEach(includes::add);
    }
    if (includes.isEmpty()) {
      includes.add(ArchiveMemberPaths.join(packageRoot, "*.py"));
    }
    List<String> sdistOnlyPatterns =
        buildSettings.strings("source-includes").isEmpty()
            ? List.of("tests")
            : buildSettings.strings("source-includes");
    includes.addAll(sdistOnlyPatterns);
    Set<String> sdistFiles =
        selectFiles(projectFiles, includes, excludes, BY_SPECIFICITY.reversed());
    predictedContents.sdistOmissionFilter = path -> !sdistFiles.contains(path);
    excludes.addAll(sdistOnlyPatterns);
    // pdm-backend picks arbitrarily among several patterns that match a path. Require only the
    // files that are selected in both priority orders.
    selectFiles(projectFiles, includes, excludes, BY_SPECIFICITY)
        .forEach(path ->
            predictedContents.addOptionalFile(
                ProjectFileReader.relativize(packageRoot, path), path));
    selectFiles(projectFiles, includes, excludes, BY_SPECIFICITY.reversed())
        .forEach(path ->
            predictedContents.addFile(ProjectFileReader.relativize(packageRoot, path), path));
    addWheelDataFiles(context, buildSettings.tableAt("wheel-data"));
    pdmSettings
        .tableAt("version")
        .optionalString("write_to")
        .ifPresent(
            path -> predictedContents.versionFiles.add(ArchiveMemberPaths.join(packageRoot, path)));
    context
        .buildScripts()
        .addEntryScript(buildSettings.optionalString("custom-hook").orElse("pdm_build.py"));
    if (buildSettings.isTrue("run-setuptools")) {
      context.buildScripts().addEntryScript("setup.py");
    }
    DeclaredProjectMetadata metadata = context.readProjectTable();
    if (context.buildScripts().entryScripts().isEmpty()
        && !buildSettings.isTrue("run-setuptools")
        && context.buildRequirementNames().stream()
            .allMatch(requirementName ->
                requirementName.matches("pdm-(backend|pep517)|wheel|setuptools"))) {
      return metadata;
    }
    predictedContents.markIncomplete();
    predictedContents.nativeBinaries.inferFromNativeSources(projectFiles);
    // A build hook may modify even static metadata, so mark the requirement list as incomplete.
    return metadata.withAdditional(PartiallyKnownList.unknown(), PartiallyKnownList.of(List.of()));
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    boolean isIncluded =
        !context.projectFiles().listFiles(folder.path()).stream()
            .allMatch(context.predictedContents().sdistOmissionFilter);
    // A pattern for the folder alone would lose against a longer one that matches its files.
    return isIncluded
        ? List.of(folder.patternHint(context, "tool.pdm.build", "excludes", folder.path() + "/*"))
        : List.of();
  }

  private static void addWheelDataFiles(BuildSimulationContext context, TomlTableReader settings) {
    record DataGlob(String pattern, String relativeTo) {}
    for (String scheme : settings.keys()) {
      for (DataGlob glob :
          settings.mapStringsAndTables(
              scheme,
              path -> new DataGlob(path, ""),
              entry ->
                  new DataGlob(
                      entry.string("path"), entry.optionalString("relative-to").orElse("")))) {
        for (String path : context.projectFiles().globFiles(glob.pattern(), true)) {
          String name =
              glob.relativeTo().isEmpty()
                  ? ArchiveMemberPaths.fileName(path)
                  : ProjectFileReader.relativize(glob.relativeTo(), path);
          context.predictedContents().addFile(InstalledLayout.DATA + scheme + "/" + name, path);
        }
      }
    }
  }

  /// Returns the files that pdm-backend would package, given its `includes` and `excludes` globs.
  ///
  /// @param patternPriority decides which glob applies when several globs of one list match the
  ///   same file
  private static Set<String> selectFiles(
      ProjectFileReader projectFiles,
      List<String> includes,
      List<String> excludes,
      Comparator<String> patternPriority) {
    // If both an include and an exclude pattern match a path, the more specific pattern wins.
    Map<String, String> excludePatternByPath =
        expandGlobs(projectFiles, excludes, patternPriority.reversed());
    Map<String, String> includePatternByPath = expandGlobs(projectFiles, includes, patternPriority);
    excludePatternByPath.forEach((path, exclude) -> {
      String include = includePatternByPath.get(path);
      if (include != null && BY_SPECIFICITY.compare(include, exclude) <= 0) {
        includePatternByPath.remove(path);
      }
    });
    excludePatternByPath.keySet().removeAll(includePatternByPath.keySet());
    return includePatternByPath.keySet().stream()
        .flatMap(path ->
            projectFiles.listFiles(path).stream()
                .filter(file ->
                    file.equals(path)
                        || (!file.endsWith(".pyc")
                            && Stream.concat(
                                    Stream.of(file),
                                    ArchiveMemberPaths.ancestorDirectories(file).stream()
                                        .map(ArchiveMemberPaths::normalize))
                                .noneMatch(excludePatternByPath::containsKey))))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Maps each matching path in the project to the highest-priority glob that matches it.
  ///
  /// @param patternPriority orders the globs from lowest to highest priority
  private static Map<String, String> expandGlobs(
      ProjectFileReader projectFiles, List<String> patterns, Comparator<String> patternPriority) {
    Map<String, String> patternByPath = new HashMap<>();
    patterns.stream()
        .sorted(patternPriority)
        .forEach(pattern ->
            projectFiles.glob(pattern, false).forEach(path -> patternByPath.put(path, pattern)));
    return patternByPath;
  }

  private static List<String> splitIntoSegments(String pattern) {
    return List.of(ArchiveMemberPaths.normalize(pattern).split("/"));
  }
}
