package org.asaman.engine.build.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.snapshot.FileSystemQuery;
import org.asaman.formats.snapshot.TrackedEnvironment;

/// The "nothing changed" shortcut. It caches the answer of a whole run, for as long as its request
/// and all that it has read stay the same: files, [FileSystemQuery]s and environment variables. It records
/// the notes and warnings of the run, to repeat them.
public final class LastRunCache implements ProgressListener {
  private static final String END = "\0";

  private final CacheStore store;
  private final Digest key;
  private final TrackedEnvironment environment;
  private final ProgressListener listener;
  private final Map<Path, Optional<Digest>> states = new LinkedHashMap<>();
  private final Map<String, SortedMap<Path, String>> lookups = new LinkedHashMap<>();
  private final List<String> messages = new CopyOnWriteArrayList<>();
  private String variableNames = "";
  private volatile boolean provisional;

  /// A cached run.
  ///
  /// @param state one hash of all that the run has read; no value of a variable is stored
  /// @param variableNames a regular expression
  private record Entry(
      String state,
      String answer,
      String variableNames,
      List<String> messages,
      List<String> files,
      List<String> lookups) {
    static Optional<Entry> parse(String text) {
      String[] parts = text.split(END, -1);
      return parts.length == 6
          ? Optional.of(
              new Entry(
                  parts[0],
                  parts[1],
                  parts[2],
                  decode(parts[3]),
                  decode(parts[4]),
                  decode(parts[5])))
          : Optional.empty();
    }

    String text() {
      return String.join(
          END, state, answer, variableNames, encode(messages), encode(files), encode(lookups));
    }

    private static String encode(List<String> texts) {
      return texts.stream()
          .map(text -> URLEncoder.encode(text, UTF_8))
          .collect(Collectors.joining("\n"));
    }

    private static List<String> decode(String lines) {
      return lines.lines().map(line -> URLDecoder.decode(line, UTF_8)).toList();
    }
  }

  /// @param request all that decides the answer, apart from what is watched
  public LastRunCache(BuildContext host, List<?> request, ProgressListener listener) {
    this.store = host.store();
    this.environment = TrackedEnvironment.of(host.environment());
    this.key = Digest.ofUtf8("run 9\n" + Path.of("").toAbsolutePath() + "\n" + request);
    this.listener = listener;
  }

  /// Call it before a file or folder is read.
  public void watch(Path path) {
    states.computeIfAbsent(path.toAbsolutePath().normalize(), HostFileCache::fingerprintTree);
  }

  /// Adds all that the command has read. Call it just before [#keep].
  public void watchReads() {
    List<Path> watched =
        Stream.concat(states.keySet().stream(), Stream.of(store.root().toAbsolutePath())).toList();
    Predicate<Path> isWatched = path -> watched.stream().anyMatch(path.normalize()::startsWith);
    for (Path file : FileSnapshot.trackedFiles()) {
      if (!isWatched.test(file)) {
        states.put(file, HostFileCache.fingerprintTree(file).filter(_ -> !FileSnapshot.hasChanged(file)));
      }
    }
    FileSnapshot.forEachQuery((lookup, firstAnswer) -> {
      if (!isWatched.test(lookup.path())) {
        // The run's own files count as they are now, and all others as the run saw them.
        SortedMap<Path, String> ownFiles = lookup.execute();
        ownFiles.keySet().removeIf(isWatched.negate());
        SortedMap<Path, String> answer = new TreeMap<>(firstAnswer);
        answer.keySet().removeIf(isWatched);
        answer.putAll(ownFiles);
        lookups.put(lookup.serialize(), answer);
      }
    });
    variableNames = environment.accessedNamesPattern();
  }

  /// Call it after this run has changed one.
  public void wrote(Path path) {
    states.put(path.toAbsolutePath().normalize(), HostFileCache.fingerprintTree(path));
  }

  @Override
  public void onEvent(ProgressEvent event) {
    remember(event);
    listener.onEvent(event);
  }

  private void remember(ProgressEvent event) {
    switch (event) {
      case ProgressEvent.Note(String text) -> messages.add("N" + text);
      case ProgressEvent.VerboseMessage(ProgressEvent message) -> remember(message);
      case ProgressEvent.Warning(String text) -> messages.add("W" + text);
      case ProgressEvent.WarningDetail(String text) -> messages.add("D" + text);
      case ProgressEvent.UncacheableRun _ -> provisional = true;
      default -> {}
    }
  }

  /// The last answer, if it still holds and `reader` takes it. Then its messages are shown again.
  public <T> Optional<T> find(Function<String, Optional<T>> reader) {
    Optional<Entry> entry = store.findText(key).flatMap(Entry::parse).filter(this::isCurrent);
    Optional<T> answer = entry.map(Entry::answer).flatMap(reader);
    if (answer.isPresent()) {
      entry.orElseThrow().messages().stream().map(LastRunCache::event).forEach(listener::onEvent);
    }
    return answer;
  }

  private boolean isCurrent(Entry entry) {
    return entry
        .state()
        .equals(
            state(
                entry.files().stream().map(Path::of).map(HostFileCache::fingerprintTree).toList(),
                entry.lookups().stream().map(FileSystemQuery::parse).map(FileSystemQuery::execute).toList(),
                entry.variableNames()));
  }

  /// Keeps nothing if a change could go unnoticed.
  public void keep(String answer) {
    if (!provisional && !states.containsValue(Optional.<Digest>empty())) {
      Entry entry =
          new Entry(
              state(states.values(), lookups.values(), variableNames),
              answer,
              variableNames,
              messages,
              states.keySet().stream().map(Path::toString).toList(),
              List.copyOf(lookups.keySet()));
      store.putValue(key, entry.text());
    }
  }

  private String state(
      Collection<Optional<Digest>> files,
      Collection<SortedMap<Path, String>> answers,
      String names) {
    return Digest.ofUtf8(List.of(files, answers, environment.digest(names)).toString()).hash();
  }

  private static ProgressEvent event(String line) {
    String text = line.replaceFirst("^.", "");
    return line.startsWith("W")
        ? new ProgressEvent.Warning(text)
        : line.startsWith("D") ? new ProgressEvent.WarningDetail(text) : new ProgressEvent.Note(text);
  }
}
