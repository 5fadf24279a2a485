package org.asaman.check.quick;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.gate.facts.WheelFileOrigin;

/// Finds a module for which only a build can show whether it belongs in the wheel.
///
/// A build script can take modules from anywhere in the sdist. So every file of a wheel can match
/// some sdist file, and the wheel can still ship the wrong modules, such as a test copy of the
/// package. If the build settings do not determine every module, the sdist must therefore have only
/// one plausible set of modules, and the wheel must contain that set.
final class AmbiguousModuleFinder {
  /// Matches common development scripts, such as `noxfile.py`, which a wheel may omit. It is used
  /// only for omitted files, never to allow an added one.
  private static final Pattern DEVELOPMENT_SCRIPT_PATTERN =
      Pattern.compile(
          "(\\.[^/]+|bin|ci|scripts|tools)/.*|(\\w*setup|noxfile|fabfile|tasks|(run_?)?tests?|versioneer)\\.py");

  private final StaticallyAnalyzedProject project;

  /// Maps the installed path of each module in the wheel to the sdist file that it comes from.
  private final Map<String, String> sources = new TreeMap<>();

  private final List<String> relocatedSources = new ArrayList<>();

  /// @param origins the origin of each file of the wheel, by its installed path
  AmbiguousModuleFinder(StaticallyAnalyzedProject project, Map<String, WheelFileOrigin> origins) {
    this.project = project;

    origins.forEach((path, origin) -> {
      if (origin.source().isPresent() && isModule(path)) {
        sources.put(path, origin.source().get());
        if (origin.explainedBy().equals(Optional.of(WheelFileOrigin.COPIED_FILE_RULE))) {
          relocatedSources.add(origin.source().get());
        }
      }
    });
  }

  /// Returns the sdist path of the first ambiguous module, or empty if there is none.
  Optional<String> find() {
    if (relocatedSources.isEmpty() && !project.predictedContents().isLayoutGuessed()) {
      return Optional.empty();
    }
    return relocatedSources.stream()
        .findFirst()
        .filter(_ -> !hasOneSourceRoot())
        .or(this::findOmittedModule)
        .or(this::findModuleOfExtraPackage);
  }

  private boolean hasOneSourceRoot() {
    return ArchiveMemberPaths.ancestorDirectories(relocatedSources.getFirst()).stream()
        .anyMatch(root ->
            sources.entrySet().stream()
                .allMatch(entry -> entry.getValue().equals(root + entry.getKey())));
  }

  /// Finds a module in the sdist that the wheel omits, and that could be the real package. Skips
  /// the packages that the wheel does contain, because the file comparison already reports their
  /// missing modules.
  private Optional<String> findOmittedModule() {
    Set<String> shipped = new HashSet<>(sources.values());
    Set<String> candidates = findDirectoriesWithPackageName();
    return project.files().paths().stream()
        .filter(path -> isModule(path) && !shipped.contains(path))
        .filter(path ->
            ArchiveMemberPaths.ancestorDirectories(path).stream()
                .noneMatch(directory -> shipped.contains(directory + "__init__.py")))
        .filter(path -> !project.buildScripts().entryScripts().contains(path))
        .filter(path ->
            !isForDevelopers(path)
                || sources.containsKey(ArchiveMemberPaths.fileName(path))
                || candidates.stream()
                    .anyMatch(directory ->
                        path.startsWith(directory)
                            && !TestFiles.mayBeTestOrSample(path.substring(directory.length()))))
        .findFirst();
  }

  private static boolean isForDevelopers(String path) {
    return TestFiles.mayBeTestOrSample(path)
        || (DEVELOPMENT_SCRIPT_PATTERN.matcher(path).matches() && !path.endsWith("/__init__.py"));
  }

  /// Returns the sdist directories that are named like the project or one of the wheel's packages,
  /// even below `docs` or `tests`. Omits a directory with test modules, because test suites often
  /// mirror the package's layout.
  private Set<String> findDirectoriesWithPackageName() {
    Set<String> names = listTopLevelNames();
    names.add(project.release().name().value().replace('-', '_'));
    Set<String> directories =
        project.files().paths().stream()
            .flatMap(path -> ArchiveMemberPaths.ancestorDirectories(path).stream())
            .filter(directory ->
                names.stream().anyMatch(name -> ("/" + directory).endsWith("/" + name + "/")))
            .collect(Collectors.toCollection(HashSet::new));
    directories.removeIf(directory ->
        TestFiles.isInTestSuiteDirectory(directory + "__init__.py")
            && project.files().paths().stream()
                .anyMatch(path -> path.startsWith(directory) && TestFiles.hasTestSuiteName(path)));
    return directories;
  }

  /// If the wheel has several top-level packages, looks for one of which the build settings require
  /// no file. Returns the sdist path of one of its modules.
  private Optional<String> findModuleOfExtraPackage() {
    Set<String> packages = listTopLevelNames();
    if (packages.size() < 2) {
      return Optional.empty();
    }
    project
        .predictedContents()
        .files()
        .forEach((path, file) -> {
          if (file.presence().compareTo(PredictedWheelContents.ExpectedPresence.LISTED) <= 0) {
            packages.remove(ArchiveMemberPaths.topLevelName(path));
          }
        });
    return sources.entrySet().stream()
        .filter(entry -> packages.contains(ArchiveMemberPaths.topLevelName(entry.getKey())))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private Set<String> listTopLevelNames() {
    return sources.keySet().stream()
        .map(ArchiveMemberPaths::topLevelName)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static boolean isModule(String path) {
    return path.matches("(?is).*\\.py[cw]?");
  }
}
