package org.asaman.engine.host.cache;

import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.StringListCodec;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.FileChangeProbe;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;

/// Caches the result of a whole asaman command, so that an identical second run finishes at once.
///
/// A result is reused only if all inputs are unchanged: options, files, directory listings and
/// environment variables. The first run's notes and warnings are then printed again.
public final class LastRunCache implements ProgressListener {
  private static final String FIELD_SEPARATOR = "\0";

  private final DiskCacheStore store;
  private final Digest key;
  private final TrackedEnvironmentVariables environment;
  private final ProgressListener listener;
  private final Map<Path, Optional<Digest>> fileStates = new LinkedHashMap<>();
  private final Map<String, SortedMap<Path, String>> queryResults = new LinkedHashMap<>();
  private final List<String> messages = new CopyOnWriteArrayList<>();
  private String variablePattern = "";
  private volatile boolean uncacheable;

  /// A command's cached result, with the data needed to check that it is still up to date.
  ///
  /// @param inputsHash a hash of the files and environment variables that the command read. Storing
  ///   only a hash keeps secrets out of the cache
  /// @param variablePattern a regular expression for the names of the hashed environment variables
  private record Entry(
      String inputsHash,
      String result,
      String variablePattern,
      List<String> messages,
      List<String> files,
      List<String> queries) {
    static Optional<Entry> parse(String text) {
      String[] parts = text.split(FIELD_SEPARATOR, -1);
      return parts.length == 6
          ? Optional.of(
              new Entry(
                  parts[0],
                  parts[1],
                  parts[2],
                  StringListCodec.decode(parts[3]),
                  StringListCodec.decode(parts[4]),
                  StringListCodec.decode(parts[5])))
          : Optional.empty();
    }

    String serialize() {
      return String.join(
          FIELD_SEPARATOR,
          inputsHash,
          result,
          variablePattern,
          StringListCodec.encode(messages),
          StringListCodec.encode(files),
          StringListCodec.encode(queries));
    }
  }

  /// Creates the cache for one asaman command.
  ///
  /// @param keyParts the values that make up the cache key, such as the command's options. Callers
  ///   can leave out files and environment variables, because this class tracks them separately
  public LastRunCache(
      DiskCacheStore store,
      Map<String, String> environment,
      List<?> keyParts,
      ProgressListener listener) {
    this.store = store;
    this.environment = TrackedEnvironmentVariables.of(environment);
    this.key = Digest.ofUtf8("run 11\n" + Path.of("").toAbsolutePath() + "\n" + keyParts);
    this.listener = listener;
  }

  /// Fingerprints a file or folder, so that a later change to it invalidates the cached result.
  /// Call this before reading `path`.
  public void watch(Path path) {
    fileStates.computeIfAbsent(
        path.toAbsolutePath().normalize(), FileDependentResultCache::fingerprintTree);
  }

  /// Records every file, directory listing and environment variable that the current command has
  /// read. A later change to any of them invalidates the command's cached result. Call this just
  /// before [#save].
  public void watchReads() {
    List<Path> watchedPaths =
        Stream.concat(fileStates.keySet().stream(), Stream.of(store.root().toAbsolutePath()))
            .toList();
    Predicate<Path> isWatched =
        path -> watchedPaths.stream().anyMatch(path.normalize()::startsWith);
    for (Path file : FileAccessTracker.trackedFiles()) {
      if (!isWatched.test(file)) {
        fileStates.put(
            file,
            FileDependentResultCache.fingerprintTree(file)
                .filter(_ -> !FileAccessTracker.hasChanged(file)));
      }
    }
    FileAccessTracker.forEachProbe((query, firstResult) -> {
      if (!isWatched.test(query.path())) {
        // Record each file's state as the command first saw it, so that an edit during the run
        // invalidates the cached result.
        //
        // The exceptions are the cache folder and the paths passed to `watch` or `recordWrite`. The
        // command itself may write there, so record their current state.
        SortedMap<Path, String> watchedFiles = query.execute();
        watchedFiles.keySet().removeIf(isWatched.negate());
        SortedMap<Path, String> result = new TreeMap<>(firstResult);
        result.keySet().removeIf(isWatched);
        result.putAll(watchedFiles);
        queryResults.put(query.serialize(), result);
      }
    });
    variablePattern = environment.accessedNamesPattern();
  }

  /// Updates the saved fingerprint of `path` after asaman itself has written to it. Otherwise the
  /// next run would see a changed file and discard the cached result.
  public void recordWrite(Path path) {
    fileStates.put(
        path.toAbsolutePath().normalize(), FileDependentResultCache.fingerprintTree(path));
  }

  @Override
  public void onEvent(ProgressEvent event) {
    recordEvent(event);
    listener.onEvent(event);
  }

  private void recordEvent(ProgressEvent event) {
    MessageEventCodec.encode(event).ifPresent(messages::add);
    if (event instanceof ProgressEvent.UncacheableRun) {
      uncacheable = true;
    }
  }

  /// Returns the previous run's result, and prints that run's notes and warnings again. Returns
  /// empty if an input has changed, or if `parser` cannot parse the stored result.
  public <T> Optional<T> find(Function<String, Optional<T>> parser) {
    Optional<Entry> entry = store.findText(key).flatMap(Entry::parse).filter(this::isUpToDate);
    Optional<T> result = entry.map(Entry::result).flatMap(parser);
    if (result.isPresent()) {
      entry.orElseThrow().messages().stream()
          .flatMap(text -> MessageEventCodec.decode(text).stream())
          .forEach(listener::onEvent);
    }
    return result;
  }

  private boolean isUpToDate(Entry entry) {
    return entry
        .inputsHash()
        .equals(
            hashInputs(
                entry.files().stream()
                    .map(Path::of)
                    .map(FileDependentResultCache::fingerprintTree)
                    .toList(),
                entry.queries().stream()
                    .map(FileChangeProbe::parse)
                    .map(FileChangeProbe::execute)
                    .toList(),
                entry.variablePattern()));
  }

  /// Caches the command's result for the next run.
  ///
  /// Does nothing if the run was marked uncacheable, for example after a network failure. Also does
  /// nothing if an input file changed during the run, or if its timestamps are too imprecise to
  /// reveal a later edit.
  public void save(String result) {
    if (!uncacheable && !fileStates.containsValue(Optional.<Digest>empty())) {
      Entry entry =
          new Entry(
              hashInputs(fileStates.values(), queryResults.values(), variablePattern),
              result,
              variablePattern,
              messages,
              fileStates.keySet().stream().map(Path::toString).toList(),
              List.copyOf(queryResults.keySet()));
      store.putValue(key, entry.serialize());
    }
  }

  private String hashInputs(
      Collection<Optional<Digest>> files,
      Collection<SortedMap<Path, String>> results,
      String namePattern) {
    return Digest.ofUtf8(List.of(files, results, environment.digest(namePattern)).toString())
        .hash();
  }
}
