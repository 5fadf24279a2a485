package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PipCompileCommand;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.project.ProjectPythonFinder;

/// Chooses the requirements file for a first sync, in a project where some of them were compiled
/// without hashes.
///
/// This class guesses which file has the production dependencies. If that file has no hashes, it
/// throws an error with the command that adds them, and the next sync uses that file. Asking the
/// user to choose a file first would only lead to a second error about the missing hashes.
///
/// @param files the project's requirements files, of which there are several
record HashedFileSelector(List<Path> files, Map<String, String> environment) {
  /// Patterns for the name of a file with the dependencies for production, most likely first.
  private static final List<String> PRODUCTION_NAMES =
      List.of(
          ".*\\b(prod|production)\\b.*",
          ".*\\bdeploy\\b.*",
          "(requirements\\W)?(main|app|base|common|requirements)(\\Wrequirements)?\\.txt",
          "(?!.*\\b(dev|develop|development|tests?|testing|docs?|lint|quality|ci|pip|tox"
              + "|tools?|build|release|mypy|typing)\\b).*");

  /// Returns the file that most likely has the production dependencies, if no other candidate for
  /// production has hashes. Returns empty if the user must choose.
  ///
  /// @throws AsamanException if the most likely file was compiled without hashes
  Optional<Path> select() {
    if (files.stream().anyMatch(DependencyFileReader::isLock)) {
      return Optional.empty();
    }
    List<Path> hashed =
        files.stream().filter(file -> new PipCompileCommand(file).hasHashes()).toList();
    List<Path> unhashed =
        files.stream()
            .filter(file -> new PipCompileCommand(file).isCompiledWithoutHashes())
            .toList();
    if (unhashed.isEmpty()) {
      return Optional.empty();
    }
    // Guess by file name, so that a file such as `docs.txt` is not chosen just because it has
    // hashes.
    Path file = guessProductionFile(hashed.isEmpty() ? unhashed : files);
    if (!unhashed.contains(file)) {
      return Optional.of(file)
          .filter(hashed::contains)
          .filter(_ ->
              hashed.stream().allMatch(other -> other.equals(file) || !mayBeForProduction(other)));
    }
    if (hashed.stream().anyMatch(HashedFileSelector::mayBeForProduction)) {
      return Optional.empty();
    }
    throw AsamanException.usage(
        Message.of(
                "found several requirements files, and the likely one has no hashes: "
                    + ProjectFinder.listAll(files))
            .withHints(
                Hint.of(
                    "these hints are for "
                        + file
                        + "; to sync another file, pass it as an argument"))
            .withHints(
                new PipCompileCommand(file)
                    .hintsToAddHashes(
                        new ProjectPythonFinder(List.of(), environment).findStatedPython(file)))
            // If this is the last file without hashes, the next sync cannot use hashes to choose a
            // file. So suggest a command that passes the file's name.
            .withHints(
                unhashed.size() == 1
                    ? List.of(Hint.command("then run", List.of("asaman", "sync", file.toString())))
                    : List.of())
            .withHints(Hint.of("or pass the file and `--no-hash` to trust the index")));
  }

  private static Path guessProductionFile(List<Path> candidates) {
    return PRODUCTION_NAMES.stream()
        .flatMap(pattern -> candidates.stream().filter(file -> hasName(file, pattern)))
        .findFirst()
        .orElse(candidates.getFirst());
  }

  private static boolean mayBeForProduction(Path file) {
    return PRODUCTION_NAMES.stream().anyMatch(pattern -> hasName(file, pattern));
  }

  private static boolean hasName(Path file, String pattern) {
    return String.valueOf(file.getFileName()).replace('_', '-').matches(pattern);
  }
}
