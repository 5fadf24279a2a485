package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.snapshot.FileSnapshot;

/// Chooses the lock or requirements files to read in a project folder.
public final class DependencyFileFinder {
  private DependencyFileFinder() {}

  /// Returns the project's highest-priority dependency file or, if there is none, the files in its
  /// `requirements` folder.
  public static List<Path> find(Path project) {
    return findPreferred(project)
        .or(() -> findFallbackLock(project))
        .map(List::of)
        .orElseGet(() -> ProjectFiles.listRequirementsFolder(project));
  }

  /// Like [#find], but includes files such as `requirements-dev.txt` or `pylock.dev.toml`, since
  /// these formats use one file per group.
  public static List<Path> findForAllGroups(Path project) {
    List<Path> defaultFiles = find(project);
    String fileName =
        defaultFiles.isEmpty() ? "" : String.valueOf(defaultFiles.getFirst().getFileName());
    if (fileName.endsWith(".toml")) {
      return ProjectFiles.glob(project, "pylock{,.*}.toml").stream()
          .filter(file -> !file.toString().endsWith(".toml.build.toml"))
          .toList();
    }
    return fileName.endsWith(".txt")
        ? Stream.of(
                ProjectFiles.glob(project, "{requirements*,*requirements}.txt"),
                ProjectFiles.listRequirementsFolder(project),
                findFallbackLock(project).stream().toList())
            .flatMap(List::stream)
            .distinct()
            .toList()
        : defaultFiles;
  }

  /// Returns the highest-priority dependency file, ignoring fallback locks. `asaman build` uses
  /// this file even if the folder is itself a buildable project.
  public static Optional<Path> findPreferred(Path project) {
    return findFirstLock(
            project, precedence -> precedence != FormatAdapter.Precedence.AFTER_REQUIREMENTS)
        .or(() ->
            Optional.of(project.resolve("requirements.txt")).filter(FileSnapshot::isRegularFile))
        .or(() ->
            ProjectFiles.glob(project, "{pylock.*.toml,requirements*.txt}").stream().findFirst());
  }

  /// Returns a lock with lower priority than requirements files, such as `pdm.lock`.
  public static Optional<Path> findFallbackLock(Path project) {
    return findFirstLock(
        project, precedence -> precedence == FormatAdapter.Precedence.AFTER_REQUIREMENTS);
  }

  private static Optional<Path> findFirstLock(
      Path project, Predicate<FormatAdapter.Precedence> filter) {
    return PackageManager.formats()
        .filter(format -> filter.test(format.precedence()))
        .sorted(Comparator.comparing(FormatAdapter::precedence))
        .map(format -> project.resolve(format.lockName()))
        .filter(FileSnapshot::isRegularFile)
        .findFirst();
  }
}
