package org.asaman.apps.report;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LineLocation;

/// The lines that results point at. GitHub refuses a log with a result that has no file, and shows
/// only files of the repository, named without links.
///
/// @param root the repository, or else the folder where the command runs
/// @param project stands in for what no file of the repository lists
record SarifLocationResolver(Path root, Place project) {
  private static final List<String> PROJECT_FILES =
      List.of("pyproject.toml", "asaman.toml", "requirements.txt", "setup.py", "README.md");

  /// A line of a file, relative to the root.
  record Place(String uri, int line) {}

  static SarifLocationResolver around(Path folder) {
    Path here = PathCanonicalizer.of(folder);
    List<Path> upwards = Stream.iterate(here, Objects::nonNull, Path::getParent).toList();
    Path root =
        upwards.stream()
            .filter(path -> Files.exists(path.resolve(".git")))
            .findFirst()
            .orElse(here);
    Stream<Path> usual =
        upwards.stream().flatMap(path -> PROJECT_FILES.stream().map(path::resolve));
    return new SarifLocationResolver(
        root,
        Stream.concat(usual, filesOf(root).stream())
            .flatMap(file -> within(root, file, 1).stream())
            .findFirst()
            .orElse(new Place(PROJECT_FILES.getFirst(), 1)));
  }

  /// Empty if the repository has no such file.
  Optional<Place> of(LineLocation origin) {
    return within(root, Path.of(origin.file()), Math.max(1, origin.line()));
  }

  private static Optional<Place> within(Path root, Path file, int line) {
    return Optional.of(PathCanonicalizer.of(file))
        .filter(path -> path.startsWith(root) && Files.isRegularFile(path))
        .map(path -> root.toUri().relativize(path.toUri()).toASCIIString().replace(":", "%3A"))
        .map(uri -> new Place(uri, line));
  }

  /// Leaves out the log that is being written, and the `.git` file of a work tree.
  private static List<Path> filesOf(Path folder) {
    return ExceptionTranslator.tryRead(() -> DirectoryLister.list(folder))
        .orElse(List.of())
        .stream()
        .filter(file -> !file.toString().matches(".*\\.(sarif|git)"))
        .toList();
  }
}
