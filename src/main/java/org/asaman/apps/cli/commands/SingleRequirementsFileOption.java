package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The requirements file of a command that takes one.
final class SingleRequirementsFileOption {
  @Parameters(
      paramLabel = "FILE",
      description = "The requirements or lock file (default: the one in this folder).")
  List<Path> positionalFiles = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      hidden = true)
  List<Path> optionFiles = List.of();

  private List<Path> allFiles() {
    return Stream.of(positionalFiles, optionFiles).flatMap(List::stream).toList();
  }

  boolean isEmpty() {
    return allFiles().isEmpty();
  }

  /// Where the settings are that count for this.
  Path settingsLookupPath() {
    return isEmpty()
        ? findDefaultFile().orElse(Path.of("pyproject.toml"))
        : findProjectDirectory()
            .map(directory -> directory.resolve("pyproject.toml"))
            .orElse(allFiles().getFirst());
  }

  Path resolveFile() {
    throwUsageIf(
        allFiles().size() > 1, "this takes one requirements file", Hint.of("name one of them"));
    return allFiles().stream()
        .findFirst()
        .or(SingleRequirementsFileOption::findDefaultFile)
        .orElseThrow(() ->
            AsamanException.usage(
                "this folder has no requirements or lock file", Hint.of("name one")));
  }

  /// The project that is named instead of a file, or this one if it has no such file.
  public Optional<Path> findProjectDirectory() {
    if (isEmpty()) {
      return findDefaultFile().isPresent()
          ? Optional.empty()
          : BuildInputOptions.findProjectDirectory(Path.of("."));
    }
    return allFiles().size() == 1
        ? BuildInputOptions.findProjectDirectory(allFiles().getFirst())
        : Optional.empty();
  }

  /// The file of the current folder.
  private static Optional<Path> findDefaultFile() {
    return BuildInputOptions.findDefaultDependencyFile()
        .or(() -> DependencyFileFinder.findLowPriorityLock(Path.of("")));
  }

  /// The project of this file or folder, or else of the current folder.
  ProjectLayout resolveProjectLayout() {
    Path path = isEmpty() ? Path.of("") : resolveFile().normalize();
    if (Files.isDirectory(path)) {
      return ProjectFinder.find(path);
    }
    throwUsageIf(
        !Files.isRegularFile(path) || path.endsWith("pyproject.toml"),
        "'" + path + "' is no lock or requirements file",
        Hint.of("name one"));
    return ProjectLayout.of(path);
  }
}
