package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.toml.TomlTableReader;

/// Determines which project files hatchling would include in a wheel or an sdist.
final class HatchlingFileSelector {
  private static final Pattern ALWAYS_EXCLUDED_PATTERN =
      Pattern.compile(
          "(^|/)((__pycache__|\\.(venv|git|hg|hatch|tox|nox|ruff_cache|pytest_cache|mypy_cache|pixi))/|\\.(DS_Store|git)$)");

  private final ProjectFileReader projectFiles;
  private final TomlTableReader globalSettings;
  private final TomlTableReader targetSettings;
  private final List<String> onlyIncludePaths;
  private final boolean packageDetectionFailed;
  private final boolean keepAmbiguousFiles;
  private final GitignorePatterns includePatterns;
  private final GitignorePatterns excludePatterns;
  private final GitignorePatterns explicitExcludePatterns;
  private final GitignorePatterns artifactPatterns;
  private final Map<String, String> prefixRewrites = new HashMap<>();
  private final Set<String> forceIncludedPaths = new HashSet<>();

  /// Creates a selector for the files of either the wheel or the sdist.
  ///
  /// @param settings the `[tool.hatch.build]` table
  /// @param targetName `wheel` or `sdist`
  /// @param keepAmbiguousFiles true to keep files that only some versions of hatchling's glob
  ///   library exclude
  HatchlingFileSelector(
      BuildSimulationContext context,
      TomlTableReader settings,
      String targetName,
      boolean keepAmbiguousFiles) {
    this.keepAmbiguousFiles = keepAmbiguousFiles;
    projectFiles = context.projectFiles();
    globalSettings = settings;
    targetSettings = settings.tableAt("targets." + targetName);
    boolean shouldDetectPackage =
        targetName.equals("wheel")
            && Stream.of("include", "packages", "only-include")
                .allMatch(key -> readListOption(key).isEmpty());
    List<String> packages =
        (shouldDetectPackage ? detectDefaultPackage(context) : readListOption("packages"))
            .stream().map(ArchiveMemberPaths::normalize).toList();
    packageDetectionFailed = shouldDetectPackage && packages.isEmpty();
    onlyIncludePaths =
        readListOption("only-include").isEmpty() ? packages : readListOption("only-include");
    includePatterns = GitignorePatterns.parse(readListOption("include").stream(), projectFiles);
    explicitExcludePatterns =
        GitignorePatterns.parse(readListOption("exclude").stream(), projectFiles);
    List<String> excludes = new ArrayList<>(List.of("*.py[cdo]", "/dist"));
    excludes.addAll(readVcsIgnorePatterns().toList());
    excludes.addAll(readListOption("exclude"));
    excludePatterns = GitignorePatterns.parse(excludes.stream(), projectFiles);
    artifactPatterns = GitignorePatterns.parse(readListOption("artifacts").stream(), projectFiles);
    if (findTableForOption("sources").isTable("sources")) {
      readMapOption("sources").forEach(this::addPrefixRewrite);
    } else {
      readListOption("sources").forEach(sourcePrefix -> addPrefixRewrite(sourcePrefix, ""));
    }
    packages.stream()
        .filter(path -> path.contains("/") && !prefixRewrites.containsKey(path + "/"))
        .forEach(path -> prefixRewrites.put(ArchiveMemberPaths.parentDirectory(path), ""));
    for (String source : readMapOption("force-include").keySet()) {
      forceIncludedPaths.add(toArchivePath(ArchiveMemberPaths.normalize(source)));
    }
  }

  /// Registers a directory rename from hatch's `sources` option, such as `src/pkg` to `pkg`.
  private void addPrefixRewrite(String sourcePrefix, String targetPrefix) {
    // Hatchling's paths start with `./` only if `.` is explicitly included. Otherwise the prefix
    // `.` matches nothing.
    if (!sourcePrefix.matches("\\./?")
        || onlyIncludePaths.stream().map(ArchiveMemberPaths::normalize).anyMatch(String::isEmpty)) {
      prefixRewrites.put(
          ArchiveMemberPaths.toDirectoryPath(sourcePrefix),
          ArchiveMemberPaths.toDirectoryPath(targetPrefix));
    }
  }

  private TomlTableReader findTableForOption(String key) {
    // An option for the wheel or sdist overrides the global option of the same name.
    return targetSettings.has(key) ? targetSettings : globalSettings;
  }

  List<String> readListOption(String key) {
    return findTableForOption(key).strings(key);
  }

  private Map<String, String> readMapOption(String key) {
    return findTableForOption(key).tableAt(key).toStringMap();
  }

  private boolean isOptionEnabled(String key) {
    return findTableForOption(key).isTrue(key);
  }

  private Stream<String> readVcsIgnorePatterns() {
    return isOptionEnabled("ignore-vcs")
        ? Stream.empty()
        : Stream.concat(
            projectFiles.readText(".gitignore").lines(),
            Stream.of(("\n" + projectFiles.readText(".hgignore")).split("\nsyntax: "))
                .filter(section -> section.startsWith("glob\n"))
                .flatMap(section -> section.lines().skip(1)));
  }

  private List<String> detectDefaultPackage(BuildSimulationContext context) {
    for (String name :
        List.of(context.projectName().replaceAll("[^\\w.]+", "_"), context.moduleName())) {
      List<String> namespaceInitFiles = projectFiles.globFiles("*/" + name + "/__init__.py", false);
      for (String path : List.of(name, "src/" + name)) {
        if (projectFiles.hasFile(path + "/__init__.py")) {
          return List.of(path);
        }
      }
      if (projectFiles.hasFile(name + ".py")) {
        return List.of(name + ".py");
      }
      if (namespaceInitFiles.size() == 1) {
        return List.of(ArchiveMemberPaths.topLevelDirectory(namespaceInitFiles.getFirst()));
      }
    }
    return List.of();
  }

  /// Returns the files that hatchling would package, as a map from the path in the wheel or sdist
  /// to the path in the project.
  Map<String, String> selectFiles() {
    Map<String, String> files = new TreeMap<>();
    if (onlyIncludePaths.isEmpty()) {
      for (String path : projectFiles.listFiles("")) {
        if (!ALWAYS_EXCLUDED_PATTERN.matcher(path).find()
            && !forceIncludedPaths.contains(toArchivePath(path))
            && shouldInclude(path, path, false)
            && ArchiveMemberPaths.ancestorDirectories(path).stream().noneMatch(this::isSkipped)) {
          files.put(toArchivePath(path), path);
        }
      }
    }
    onlyIncludePaths.forEach(path -> files.putAll(selectExplicitPaths(Map.of(path, path))));
    files.putAll(selectPaths(readMapOption("force-include"), /* isForced= */ true));
    return files;
  }

  Set<String> selectSources() {
    return new HashSet<>(selectFiles().values());
  }

  private boolean isSkipped(String directory) {
    return !directory.isEmpty()
        && (forceIncludedPaths.contains(ArchiveMemberPaths.normalize(directory))
            || (isOptionEnabled("skip-excluded-dirs") && excludePatterns.matches(directory)));
  }

  Map<String, String> selectExplicitPaths(Map<String, String> targetsBySource) {
    return selectPaths(targetsBySource, /* isForced= */ false);
  }

  private Map<String, String> selectPaths(Map<String, String> targetsBySource, boolean isForced) {
    Map<String, String> files = new TreeMap<>();
    targetsBySource.forEach((sourcePrefix, targetPrefix) -> {
      boolean isSingleFile = projectFiles.hasFile(sourcePrefix);
      for (String source : projectFiles.listFiles(sourcePrefix)) {
        String relativePath = source.substring(ArchiveMemberPaths.normalize(sourcePrefix).length());
        String path = ArchiveMemberPaths.join(targetPrefix, relativePath);
        boolean isReserved = forceIncludedPaths.contains(toArchivePath(path));
        if (!ALWAYS_EXCLUDED_PATTERN.matcher(relativePath).find()
            && (isForced
                ? isSingleFile || !isReserved
                : !isReserved && (isSingleFile || shouldInclude(path, source, true)))) {
          files.put(toArchivePath(path), source);
        }
      }
    });
    return files;
  }

  private boolean shouldInclude(String path, String source, boolean isExplicitlyListed) {
    return artifactPatterns.matches(path)
        || (!packageDetectionFailed
            && (isExplicitlyListed
                || includePatterns.rules().isEmpty()
                || includePatterns.matches(path))
            && (!isOptionEnabled("only-packages")
                || projectFiles.hasFile(ArchiveMemberPaths.parentDirectory(source) + "__init__.py"))
            && !(keepAmbiguousFiles
                ? excludePatterns.matchesInAllPathspecVersions(path)
                : excludePatterns.matches(path)));
  }

  /// Finds the files that hatchling moved when it built the sdist, for example from `src/pkg` to
  /// `pkg`.
  ///
  /// @param wheelSelector holds the wheel's settings, which still refer to the original paths
  /// @return a map from each file's original path to its path in the sdist
  Map<String, String> findRelocatedFiles(HatchlingFileSelector wheelSelector) {
    Set<String> sdistFiles = selectSources();
    Set<String> wheelSourceDirectories =
        Stream.concat(
                wheelSelector.onlyIncludePaths.stream(),
                wheelSelector.readListOption("include").stream())
            .flatMap(path ->
                ArchiveMemberPaths.ancestorDirectories(ArchiveMemberPaths.join(path, "file"))
                    .stream())
            .collect(Collectors.toSet());
    Map<String, String> relocatedFiles = new HashMap<>();
    prefixRewrites.forEach((sourcePrefix, targetPrefix) -> {
      if (projectFiles.hasDirectory(sourcePrefix) || projectFiles.hasFile(targetPrefix)) {
        return;
      }
      // A file counts as moved if the wheel settings name its original package, or if the sdist
      // settings would not select its current path.
      for (String path : projectFiles.listFiles(targetPrefix)) {
        projectFiles.consumeSteps(2000 + 10L * sourcePrefix.length());
        String relativePath = path.substring(targetPrefix.length());
        if (wheelSourceDirectories.contains(
                targetPrefix.isEmpty()
                    ? sourcePrefix + ArchiveMemberPaths.topLevelDirectory(relativePath + "/")
                    : sourcePrefix)
            || !(sdistFiles.contains(path) || isAlwaysInSdist(path))) {
          relocatedFiles.put(sourcePrefix + relativePath, path);
        }
      }
    });
    return relocatedFiles;
  }

  /// Returns true for top-level files that every sdist is assumed to include, such as build
  /// settings, the readme and licenses.
  private static boolean isAlwaysInSdist(String path) {
    return !path.contains("/") && (!path.endsWith(".py") || path.equals("hatch_build.py"));
  }

  boolean hasNegatedExcludes() {
    return excludePatterns.rules().stream().anyMatch(GitignorePatterns.IgnoreRule::isNegated);
  }

  boolean isExplicitlyExcluded(String path) {
    return explicitExcludePatterns.matches(path);
  }

  /// Returns the path that a project file gets inside the wheel or sdist, such as `pkg/a.py` for
  /// `src/pkg/a.py`.
  String toArchivePath(String path) {
    // The shortest matching prefix in hatch's `sources` option wins.
    return ArchiveMemberPaths.ancestorDirectories(path).reversed().stream()
        .filter(prefixRewrites::containsKey)
        .findFirst()
        .map(prefix -> prefixRewrites.get(prefix) + path.substring(prefix.length()))
        .orElse(path);
  }
}
