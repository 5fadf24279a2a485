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
  List<Path> files = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      hidden = true)
  List<Path> more = List.of();

  private List<Path> all() {
    return Stream.of(files, more).flatMap(List::stream).toList();
  }

  boolean isEmpty() {
    return all().isEmpty();
  }

  /// Where the settings are that count for this.
  Path first() {
    return isEmpty()
        ? usual().orElse(Path.of("pyproject.toml"))
        : project().map(folder -> folder.resolve("pyproject.toml")).orElse(all().getFirst());
  }

  Path file() {
    throwUsageIf(all().size() > 1, "this takes one requirements file", Hint.of("name one of them"));
    return all().stream()
        .findFirst()
        .or(SingleRequirementsFileOption::usual)
        .orElseThrow(() ->
            AsamanException.usage(
                "this folder has no requirements or lock file", Hint.of("name one")));
  }

  /// The project that is named instead of a file, or this one if it has no such file.
  public Optional<Path> project() {
    if (isEmpty()) {
      return usual().isPresent() ? Optional.empty() : BuildInputOptions.project(Path.of("."));
    }
    return all().size() == 1 ? BuildInputOptions.project(all().getFirst()) : Optional.empty();
  }

  /// The file of the current folder.
  private static Optional<Path> usual() {
    return BuildInputOptions.preferredInput()
        .or(() -> DependencyFileFinder.findLowPriorityLock(Path.of("")));
  }

  /// The project of this file or folder, or else of the current folder.
  ProjectLayout layout() {
    Path given = isEmpty() ? Path.of("") : file().normalize();
    if (Files.isDirectory(given)) {
      return ProjectFinder.find(given);
    }
    throwUsageIf(
        !Files.isRegularFile(given) || given.endsWith("pyproject.toml"),
        "'" + given + "' is no lock or requirements file",
        Hint.of("name one"));
    return ProjectLayout.of(given);
  }
}
