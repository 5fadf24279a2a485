package org.asaman.host.cache;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.MessageCodec;
import org.asaman.formats.problem.StringListCodec;
import org.asaman.formats.snapshot.FileChangeProbe;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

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
  private final RunInputs inputs;
  private final List<String> messages = new CopyOnWriteArrayList<>();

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
    this.key = Digest.ofUtf8("run 12\n" + Path.of("").toAbsolutePath() + "\n" + keyParts);
    this.listener = listener;
    this.inputs = new RunInputs(store, this.environment);
  }

  /// Returns the files and variables that the result depends on. Add to them before [#save].
  public RunInputs inputs() {
    return inputs;
  }

  @Override
  public void onEvent(ProgressEvent event) {
    encodeEvent(event).ifPresent(messages::add);
    if (event instanceof ProgressEvent.UncacheableRun) {
      inputs.markUncacheable();
    }
    listener.onEvent(event);
  }

  /// Returns the previous run's result, and prints that run's notes and warnings again. Returns
  /// empty if an input has changed, or if `parser` cannot parse the stored result.
  public <T> Optional<T> find(Function<String, Optional<T>> parser) {
    Optional<Entry> entry = store.findText(key).flatMap(Entry::parse).filter(this::isUpToDate);
    Optional<T> result = entry.map(Entry::result).flatMap(parser);
    if (result.isPresent()) {
      entry.orElseThrow().messages().stream()
          .flatMap(text -> decodeEvent(text).stream())
          .forEach(listener::onEvent);
    }
    return result;
  }

  private boolean isUpToDate(Entry entry) {
    List<TreeSnapshot> trees =
        entry.files().stream().flatMap(file -> TreeSnapshot.take(Path.of(file)).stream()).toList();
    List<SortedMap<Path, String>> results =
        entry.queries().stream().map(query -> FileChangeProbe.parse(query).execute()).toList();
    Digest variables = environment.digest(entry.variablePattern());
    return entry.inputsHash().equals(hashInputs(trees, results, variables));
  }

  /// Caches the command's result for the next run. Does nothing if the result is not safe to reuse,
  /// for example because an input file changed while the command ran.
  public void save(String result) {
    inputs
        .snapshot()
        .ifPresent(snapshot -> {
          Entry entry =
              new Entry(
                  hashInputs(
                      snapshot.trees().values(),
                      snapshot.probes().values(),
                      snapshot.variableDigest()),
                  result,
                  snapshot.variablePattern(),
                  messages,
                  snapshot.trees().keySet().stream().map(Path::toString).toList(),
                  snapshot.probes().keySet().stream().map(FileChangeProbe::serialize).toList());
          store.putValue(key, entry.serialize());
        });
  }

  private static String hashInputs(
      Collection<TreeSnapshot> trees,
      Collection<SortedMap<Path, String>> results,
      Digest variables) {
    return Digest.ofUtf8(List.of(trees, results, variables).toString()).hash();
  }

  /// Prefixes the text from [MessageCodec] with the kind of event, so that the next run can replay
  /// notes and warnings. Returns empty for any other event.
  private static Optional<String> encodeEvent(ProgressEvent event) {
    return switch (event) {
      case ProgressEvent.Note(Message message) ->
          Optional.of("note " + MessageCodec.encode(message));
      case ProgressEvent.Warning(Message message) ->
          Optional.of("warning " + MessageCodec.encode(message));
      case ProgressEvent.VerboseMessage(ProgressEvent message) ->
          encodeEvent(message).map("verbose "::concat);
      default -> Optional.empty();
    };
  }

  /// Returns empty if the text has an unknown tag.
  private static Optional<ProgressEvent> decodeEvent(String text) {
    int bodyStart = text.indexOf(' ') + 1;
    String body = text.substring(bodyStart);
    return switch (text.substring(0, bodyStart)) {
      case "note " -> MessageCodec.decode(body).map(ProgressEvent.Note::new);
      case "warning " -> MessageCodec.decode(body).map(ProgressEvent.Warning::new);
      case "verbose " -> decodeEvent(body).map(ProgressEvent.VerboseMessage::new);
      default -> Optional.empty();
    };
  }
}
