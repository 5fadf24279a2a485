package org.asaman.host.cache;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.FileChangeProbe;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;

/// Collects the files, directory listings and environment variables that a command depends on. The
/// command's cached result stays valid while they are unchanged.
public final class RunInputs {
  private final Path cacheRoot;
  private final TrackedEnvironmentVariables environment;
  private final Map<Path, Optional<TreeSnapshot>> trees = new LinkedHashMap<>();
  private final Map<FileChangeProbe, SortedMap<Path, String>> probes = new LinkedHashMap<>();
  private String variablePattern = "";
  private volatile boolean uncacheable;

  /// The state of a command's inputs.
  ///
  /// @param variablePattern a regular expression for the names of the environment variables
  /// @param variableDigest a hash of those variables. Their values may be secret, so they are not
  ///   stored
  public record Snapshot(
      Map<Path, TreeSnapshot> trees,
      Map<FileChangeProbe, SortedMap<Path, String>> probes,
      String variablePattern,
      Digest variableDigest) {}

  public RunInputs(DiskCacheStore store, Map<String, String> environment) {
    this.cacheRoot = store.root().toAbsolutePath();
    this.environment = TrackedEnvironmentVariables.of(environment);
  }

  /// Takes a snapshot of a file or folder. Call this before reading `path`.
  public void watch(Path path) {
    trees.computeIfAbsent(path.toAbsolutePath().normalize(), TreeSnapshot::take);
  }

  /// Takes a new snapshot of `path` after asaman itself has written to it. Otherwise the next run
  /// would see a changed file. Returns that snapshot.
  public Optional<TreeSnapshot> trackWrite(Path path) {
    Optional<TreeSnapshot> snapshot = TreeSnapshot.take(path);
    trees.put(path.toAbsolutePath().normalize(), snapshot);
    return snapshot;
  }

  /// Like [#trackWrite], for a folder in which asaman has changed only some files.
  public Optional<TreeSnapshot> trackWrite(Path folder, Predicate<Path> mayHaveChanged) {
    Path key = folder.toAbsolutePath().normalize();
    Optional<TreeSnapshot> snapshot =
        trees
            .getOrDefault(key, Optional.empty())
            .flatMap(old -> old.refresh(folder, mayHaveChanged));
    trees.put(key, snapshot);
    return snapshot;
  }

  /// Updates the snapshot of a folder whose contents the command has just verified, such as a
  /// virtual environment. If a file was added or removed meanwhile, the verification may have
  /// missed that, so this method disables caching of the command's result.
  ///
  /// @param ownFiles the files whose changes are ignored, because asaman itself writes them
  public void trackChecked(Path folder, Path... ownFiles) {
    List<Path> expected = Stream.of(ownFiles).map(PathCanonicalizer::of).toList();
    Optional<TreeSnapshot> before =
        trees.getOrDefault(folder.toAbsolutePath().normalize(), Optional.empty());
    Optional<TreeSnapshot> after = trackWrite(folder, expected::contains);
    if (before.isEmpty()
        || after.isEmpty()
        || !after.get().listChangedFiles(before.get()).allMatch(expected::contains)) {
      markUncacheable();
    }
  }

  /// Makes the cached result depend on `file` not existing, and discards any earlier snapshot of
  /// the file. If the file exists at the time of this call, the result is not cached.
  public void requireMissing(Path file) {
    trees.put(
        file.toAbsolutePath().normalize(),
        TreeSnapshot.take(file).filter(snapshot -> snapshot.stats().isEmpty()));
  }

  /// Adds every file, directory listing and environment variable that the current command has read.
  /// Call this just before [#snapshot].
  public void watchReads() {
    List<Path> watchedPaths = List.copyOf(trees.keySet());
    Predicate<Path> isWatched =
        path ->
            watchedPaths.stream().anyMatch(path.normalize()::startsWith)
                || path.startsWith(cacheRoot);
    FileAccessTracker.trackedFiles()
        .forEach((path, first) -> {
          if (!isWatched.test(path)) {
            InputFile now = InputFile.asOfNow(path);
            trees.put(path, TreeSnapshot.take(now).filter(_ -> now.isSameVersion(first)));
          }
        });
    FileAccessTracker.probes()
        .forEach((probe, firstResult) -> {
          if (!isWatched.test(probe.path())) {
            // Keep what the command first saw, so that an edit during the run invalidates the
            // result.
            // The command itself writes to watched paths, so a listing gets their current state.
            SortedMap<Path, String> result = new TreeMap<>(firstResult);
            if (probe instanceof FileChangeProbe.Listing) {
              SortedMap<Path, String> watchedFiles = probe.execute();
              watchedFiles.keySet().removeIf(isWatched.negate());
              result.keySet().removeIf(isWatched);
              result.putAll(watchedFiles);
            }
            probes.put(probe, result);
          }
        });
    variablePattern = environment.accessedNamesPattern();
  }

  /// Prevents the command's result from being cached. Call this if the result depends on something
  /// that this class cannot track, such as a network failure.
  public void markUncacheable() {
    uncacheable = true;
  }

  /// Returns the state of the inputs, or empty if the result must not be reused: the run was marked
  /// uncacheable, a file changed during the run, or a file's timestamps are too imprecise to reveal
  /// a later edit.
  public Optional<Snapshot> snapshot() {
    if (uncacheable || trees.containsValue(Optional.<TreeSnapshot>empty())) {
      return Optional.empty();
    }
    Map<Path, TreeSnapshot> states = new LinkedHashMap<>();
    trees.forEach((path, state) -> states.put(path, state.orElseThrow()));
    return Optional.of(
        new Snapshot(
            states,
            new LinkedHashMap<>(probes),
            variablePattern,
            environment.digest(variablePattern)));
  }
}
