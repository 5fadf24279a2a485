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
public final class InputDiscovery {
  private InputDiscovery() {}

  /// The most exact file of a project, or else all those in its `requirements` folder.
  public static List<Path> of(Path project) {
    return preferred(project)
        .or(() -> otherLock(project))
        .map(List::of)
        .orElseGet(() -> ProjectFiles.inRequirementsFolder(project));
  }

  /// Like [#of], with the files for other groups. pylock and requirements files have one for each.
  public static List<Path> ofAllGroups(Path project) {
    List<Path> found = of(project);
    String name = found.isEmpty() ? "" : String.valueOf(found.getFirst().getFileName());
    if (name.endsWith(".toml")) {
      return ProjectFiles.matching(project, "pylock{,.*}.toml").stream()
          .filter(file -> !file.toString().endsWith(".toml.build.toml"))
          .toList();
    }
    return name.endsWith(".txt")
        ? Stream.of(
                ProjectFiles.matching(project, "{requirements*,*requirements}.txt"),
                ProjectFiles.inRequirementsFolder(project),
                otherLock(project).stream().toList())
            .flatMap(List::stream)
            .distinct()
            .toList()
        : found;
  }

  /// The file that `asaman build` takes even if the folder is itself a project.
  public static Optional<Path> preferred(Path project) {
    return firstLock(
            project, precedence -> precedence != FormatAdapter.Precedence.AFTER_REQUIREMENTS)
        .or(() ->
            Optional.of(project.resolve("requirements.txt")).filter(FileSnapshot::isRegularFile))
        .or(() ->
            ProjectFiles.matching(project, "{pylock.*.toml,requirements*.txt}").stream()
                .findFirst());
  }

  /// Returns a lock that ranks below the project's requirements files.
  public static Optional<Path> otherLock(Path project) {
    return firstLock(
        project, precedence -> precedence == FormatAdapter.Precedence.AFTER_REQUIREMENTS);
  }

  private static Optional<Path> firstLock(
      Path project, Predicate<FormatAdapter.Precedence> filter) {
    return PackageManager.formats()
        .filter(format -> filter.test(format.precedence()))
        .sorted(Comparator.comparing(FormatAdapter::precedence))
        .map(format -> project.resolve(format.lockName()))
        .filter(FileSnapshot::isRegularFile)
        .findFirst();
  }
}
