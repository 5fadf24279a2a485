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
  /// `requirements.txt`. Returns several files if none of them has priority, as with
  /// `requirements-dev.txt` and `requirements-prod.txt`. The caller must then use all of them, or
  /// ask the user to choose.
  public static List<Path> find(Path project) {
    List<Path> preferred = findPreferred(project);
    return preferred.isEmpty()
        ? findLowPriorityLock(project).map(List::of).orElseGet(() -> listRequirementsFiles(project))
        : preferred;
  }

  /// Returns the project's other dependency files, which the user may have meant instead of the
  /// file that [#find] chose. Returns none if it chose a lock such as `uv.lock`, because
  /// requirements files next to a lock are usually exported from it.
  public static List<Path> findAlternatives(Path project) {
    List<Path> found = find(project);
    return found.size() != 1 || DependencyFileReader.isLock(found.getFirst())
        ? List.of()
        : Stream.concat(
                listRequirementsFiles(project).stream(), findLowPriorityLock(project).stream())
            .filter(file -> !found.contains(file))
            .toList();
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

  /// Like [#find], but returns an empty list if the project has only low-priority files:
  /// `pdm.lock`, `Pipfile.lock`, a `requirements` folder, or files such as `test-requirements.txt`.
  ///
  /// If a folder is a buildable project and also has a preferred file, `asaman build` reads that
  /// file.
  public static List<Path> findPreferred(Path project) {
    return findFirstLock(
            project, precedence -> precedence != LockFileAdapter.Precedence.AFTER_REQUIREMENTS)
        .or(() ->
            Optional.of(project.resolve("requirements.txt"))
                .filter(FileAccessTracker::isRegularFile))
        .map(List::of)
        .orElseGet(() ->
            ProjectDependencyFiles.listInputs(project, "{pylock.*.toml,requirements*.txt}")
                    .isEmpty()
                ? List.of()
                : listRequirementsFiles(project));
  }

  private static List<Path> listRequirementsFiles(Path project) {
    return Stream.concat(
            ProjectDependencyFiles.listInputs(
                project, "{pylock.*.toml,requirements*.txt,*requirements.txt}")
                .stream(),
            ProjectDependencyFiles.listRequirementsFolder(project).stream())
        .distinct()
        .toList();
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
