package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import picocli.CommandLine.Parameters;

/// The `FILE` argument of commands that take a single requirements or lock file.
final class SingleRequirementsFileOption {
  @Parameters(
      paramLabel = "FILE",
      description = "The lock or requirements file (default: found in the current directory).")
  List<Path> files = List.of();

  boolean isEmpty() {
    return files.isEmpty();
  }

  /// Returns the command's input file, such as `requirements.txt`, so that the project's settings
  /// can be found next to it.
  Path settingsLookupPath() {
    return isEmpty()
        ? findDefaultFile().orElse(Path.of("pyproject.toml"))
        : findProjectDirectory()
            .map(directory -> directory.resolve("pyproject.toml"))
            .orElse(files.getFirst());
  }

  Path resolveFile() {
    throwUsageIf(
        files.size() > 1,
        "this command accepts only one lock or requirements file",
        Hint.of("run the command once for each file"));
    return files.stream()
        .findFirst()
        .or(SingleRequirementsFileOption::findDefaultFile)
        .or(() -> ProjectFinder.onlyInput(Path.of("")))
        .orElseThrow(() ->
            AsamanException.usage(
                "found no requirements or lock file in the current directory",
                Hint.of("pass the path of a file such as uv.lock or requirements.txt")));
  }

  /// Returns a `note:` that says that asaman is using the file `chosen`. Returns empty if the user
  /// passed that file, or if the project has no other lock or requirements file.
  Optional<Message> describeChoice(Path chosen) {
    return files.stream().allMatch(Files::isDirectory) && FileAccessTracker.isRegularFile(chosen)
        ? ProjectFinder.describeChoice(chosen)
        : Optional.empty();
  }

  /// Returns the project directory that the command works on, or empty if the command works on a
  /// requirements or lock file.
  public Optional<Path> findProjectDirectory() {
    if (isEmpty()) {
      return findDefaultFile().isPresent()
          ? Optional.empty()
          : BuildInputOptions.findProjectDirectory(Path.of("."));
    }
    return files.size() == 1
        ? BuildInputOptions.findProjectDirectory(files.getFirst())
        : Optional.empty();
  }

  /// Finds the requirements or lock file in the current directory.
  private static Optional<Path> findDefaultFile() {
    return ProjectFinder.defaultInput().or(ProjectFinder::lowPriorityLock);
  }

  /// Locates the project named on the command line, or the project in the current directory by
  /// default.
  ProjectLayout resolveProjectLayout() {
    return resolveProjectLayout(ProjectFinder::find);
  }

  /// Locates the project of the file or directory on the command line.
  ///
  /// @param finder chooses the project's lock file if the argument is a directory or is omitted
  ProjectLayout resolveProjectLayout(Function<Path, ProjectLayout> finder) {
    Path path = isEmpty() ? Path.of("") : resolveFile().normalize();
    if (Files.isDirectory(path)) {
      return finder.apply(path);
    }
    throwUsageIf(
        !Files.isRegularFile(path) || path.endsWith("pyproject.toml"),
        "'" + path + "' is not a lock or requirements file",
        Hint.of("pass an existing file such as uv.lock or requirements.txt, or its directory"));
    return ProjectLayout.of(path);
  }
}
