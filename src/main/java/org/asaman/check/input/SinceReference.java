package org.asaman.check.input;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.git.AmbiguousGitRevisionCheck;
import org.asaman.host.git.GitRunner;
import org.asaman.host.git.LocalGitRevision;

/// The value of `--since`, which names the [ProjectSnapshot] that a command compares with.
///
/// @param reference a Git revision such as `origin/main`, or the path of an older copy of the lock
///   file
/// @param environment the process's environment variables
/// @param mergeBases the merge base for each directory, so that git is asked only once
public record SinceReference(
    String reference,
    Map<String, String> environment,
    ConcurrentMap<Path, LocalGitRevision> mergeBases) {
  public SinceReference(String reference, Map<String, String> environment) {
    this(reference, environment, new ConcurrentHashMap<>());
  }

  /// Extracts a lock file as it was at the merge base of `HEAD` and the `--since` revision. If
  /// `--since` names a file instead, returns that file.
  ///
  /// @param lockFile the current lock file, under the real path of its directory
  /// @throws AsamanException if `--since` is ambiguous, as when it names both a branch and a file
  public ProjectSnapshot extractAtMergeBase(
      Path lockFile, DiskCacheStore store, ProgressListener listener) throws IOException {
    return extractSnapshot(lockFile, store, listener, this::requireMergeBase);
  }

  /// Returns the merge base of `HEAD` and the `--since` revision. Returns empty if `--since` is not
  /// a revision in the repository of `directory`, for example because it is a file.
  public Optional<LocalGitRevision> findMergeBase(Path directory) {
    return ExceptionTranslator.tryGet(() -> requireMergeBase(directory));
  }

  private LocalGitRevision requireMergeBase(Path directory) {
    return mergeBases.computeIfAbsent(
        PathCanonicalizer.of(directory),
        folder -> LocalGitRevision.findMergeBase(folder, reference, environment));
  }

  /// Extracts the lock file `input` as it was in the commit that `--since` names.
  public ProjectSnapshot extractAtRevision(
      Path input, DiskCacheStore store, ProgressListener listener) throws IOException {
    return extractSnapshot(
        input,
        store,
        listener,
        directory -> LocalGitRevision.resolve(directory, reference, environment));
  }

  private ProjectSnapshot extractSnapshot(
      Path input,
      DiskCacheStore store,
      ProgressListener listener,
      Function<Path, LocalGitRevision> revisionFinder)
      throws IOException {
    LocalGitRevision revision;
    try {
      revision = revisionFinder.apply(input.resolveSibling(""));
    } catch (AsamanException e) {
      if (isFile()) {
        if (mayMeanRevision()) {
          throw createAmbiguousReferenceError(
              "it is a file, but may mean a git revision that is missing from this clone",
              Hint.of("to use the revision, fetch it and delete the file"),
              createUseFileHint());
        }
        return createSnapshotFromOlderFile(
            Path.of(reference), input, ProjectSnapshot.createRoot(store));
      }
      throw AsamanException.usage(
          Message.of("`--since` needs a git revision or a regular file")
              .withCause(ProblemFormatter.message(e.problem())),
          e);
    }
    requireUnambiguousReference(revision.git());
    listener.note("comparing with commit " + revision.commit() + " (`--since " + reference + "`)");
    return ProjectSnapshot.extract(revision, input, store);
  }

  private boolean isFile() {
    return ExceptionTranslator.tryParse(() -> Path.of(reference))
        .filter(Files::isRegularFile)
        .isPresent();
  }

  /// Returns true if the `--since` argument names a file but may have been meant as a Git revision,
  /// as with a file named `main`.
  private boolean mayMeanRevision() {
    // If a clone lacks the branch `main`, a malicious change could add a file named `main`.
    // `--since main` would then skip every package that the attacker lists in that file.
    Path file = Path.of(reference);
    return !file.isAbsolute()
        && !reference.matches("\\..*|.*\\.(txt|in|lock|toml|old|bak|orig)\\b[^/]*")
        && (AmbiguousGitRevisionCheck.forRevision(reference).stream()
                .anyMatch(AmbiguousGitRevisionCheck::looksLikeRevision)
            || LocalGitRevision.mayBeCommitted(file, environment));
  }

  /// Throws if the reference could also mean another revision or a file.
  public void requireUnambiguousReference(GitRunner git) {
    for (AmbiguousGitRevisionCheck ambiguityCheck :
        AmbiguousGitRevisionCheck.forRevision(reference)) {
      List<String> conflicts = ambiguityCheck.findConflicts(git);
      if (!conflicts.isEmpty()) {
        throw createAmbiguousReferenceError(
            "it can mean " + String.join(" or ", conflicts),
            Hint.of("pass a full ref name or commit hash"),
            Hint.of("or delete the tag or branch that you do not mean"));
      }
    }
    if (isFile()) {
      throw createAmbiguousReferenceError(
          "it is both a git revision and a file",
          Hint.of("to use the revision, pass a full ref name or commit hash"),
          createUseFileHint());
    }
  }

  private AsamanException createAmbiguousReferenceError(String cause, Hint... hints) {
    return AsamanException.usage(
        Message.of("`--since " + reference + "` is ambiguous", hints).withCause(cause));
  }

  private Hint createUseFileHint() {
    return Hint.of("to use the file, pass `--since ./" + reference + "`");
  }

  /// Creates a snapshot from an older copy of `currentFile` that the user supplied, such as
  /// `uv.lock.old`.
  private ProjectSnapshot createSnapshotFromOlderFile(
      Path olderFile, Path currentFile, Path scratchDirectory) throws IOException {
    throwUsageIf(
        Files.exists(currentFile) && Files.isSameFile(olderFile, currentFile),
        "`--since " + reference + "` would compare the file to verify with itself",
        Hint.of("pass an older copy of the file, or a git revision"));
    // The file name determines the lock format, so copy a file such as `uv.lock.old` to the name of
    // `currentFile`.
    boolean needsLockFileName =
        DependencyFileReader.isLock(currentFile)
            && !DependencyFileReader.isLock(olderFile)
            && !reference.endsWith(".txt");
    return new ProjectSnapshot(
        needsLockFileName
            ? Files.copy(
                olderFile, scratchDirectory.resolve(String.valueOf(currentFile.getFileName())))
            : olderFile,
        scratchDirectory,
        Optional.empty());
  }

  @Override
  public String toString() {
    return reference;
  }
}
