package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.plan.ProjectPythonFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PipCompileCommand;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Guides the first sync of a project whose requirements files were compiled without hashes.
///
/// Asking the user to choose a file would only lead to a second error about the missing hashes. So
/// a single error gives the command that adds hashes to one file, and the next sync uses that file.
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

  /// Returns the likely production file if it is the only one with hashes, and others lack them.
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
    // Hashes in a file for tools or documentation must not make it win over the production file.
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
            // Once all files have hashes, a sync cannot guess which to use. So suggest passing its
            // name.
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
