package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Chooses the lock or requirements files to read in a project folder.
public final class DependencyFileFinder {
  private DependencyFileFinder() {}

  /// Returns the project's highest-priority dependency file, such as `uv.lock` or
  /// `requirements.txt`. If the project has none, returns all requirements files in its
  /// `requirements` folder.
  public static List<Path> find(Path project) {
    return findPreferred(project)
        .or(() -> findLowPriorityLock(project))
        .map(List::of)
        .orElseGet(() -> ProjectDependencyFiles.listRequirementsFolder(project));
  }

  /// Returns the project's dependency files, including those for other groups, such as
  /// `requirements-dev.txt` or `pylock.dev.toml`.
  public static List<Path> findForAllGroups(Path project) {
    List<Path> defaultFiles = find(project);
    String fileName =
        defaultFiles.isEmpty() ? "" : String.valueOf(defaultFiles.getFirst().getFileName());
    if (fileName.endsWith(".toml")) {
      return ProjectDependencyFiles.glob(project, "pylock{,.*}.toml").stream()
          .filter(file -> !file.toString().endsWith(".toml.build.toml"))
          .toList();
    }
    return fileName.endsWith(".txt")
        ? Stream.of(
                ProjectDependencyFiles.glob(project, "{requirements*,*requirements}.txt"),
                ProjectDependencyFiles.listRequirementsFolder(project),
                findLowPriorityLock(project).stream().toList())
            .flatMap(List::stream)
            .distinct()
            .toList()
        : defaultFiles;
  }

  /// Finds the project's main dependency file, such as `uv.lock` or `requirements.txt`. Ignores the
  /// lower-priority files `pdm.lock` and `Pipfile.lock`.
  ///
  /// `asaman build` reads this file even if the folder is itself a buildable project.
  public static Optional<Path> findPreferred(Path project) {
    return findFirstLock(
            project, precedence -> precedence != LockFileAdapter.Precedence.AFTER_REQUIREMENTS)
        .or(() ->
            Optional.of(project.resolve("requirements.txt"))
                .filter(FileAccessTracker::isRegularFile))
        .or(() ->
            ProjectDependencyFiles.glob(project, "{pylock.*.toml,requirements*.txt}").stream()
                .findFirst());
  }

  /// Finds a `pdm.lock` or `Pipfile.lock`. These locks have lower priority than requirements files.
  public static Optional<Path> findLowPriorityLock(Path project) {
    return findFirstLock(
        project, precedence -> precedence == LockFileAdapter.Precedence.AFTER_REQUIREMENTS);
  }

  private static Optional<Path> findFirstLock(
      Path project, Predicate<LockFileAdapter.Precedence> filter) {
    return PackageManager.lockAdapters()
        .filter(adapter -> filter.test(adapter.precedence()))
        .sorted(Comparator.comparing(LockFileAdapter::precedence))
        .map(adapter -> project.resolve(adapter.lockName()))
        .filter(FileAccessTracker::isRegularFile)
        .findFirst();
  }
}
