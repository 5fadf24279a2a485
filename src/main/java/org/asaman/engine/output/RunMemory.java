package org.asaman.engine.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.FileSnapshot;

/// The "nothing changed" shortcut. It remembers the answer of a whole run, for as long as its
/// request and its files stay the same. It records the notes and warnings of the run, to repeat
/// them.
public final class RunMemory implements Listener {
  private static final String END = "\0";

  private final Store store;
  private final Digest key;
  private final Listener listener;
  private final Map<Path, Optional<Digest>> states = new LinkedHashMap<>();
  private final List<String> messages = new CopyOnWriteArrayList<>();
  private volatile boolean provisional;

  /// @param request all that decides the answer, apart from the files that are watched
  public RunMemory(Store store, List<?> request, Listener listener) {
    this.store = store;
    this.key = Digest.ofUtf8("run 8\n" + Path.of("").toAbsolutePath() + "\n" + request);
    this.listener = listener;
  }

  /// Call it before a file or folder is read.
  public void watch(Path path) {
    states.computeIfAbsent(path.toAbsolutePath().normalize(), HostFiles::stateOfTree);
  }

  /// Adds every file that the command has read. Call it just before [#keep].
  public void watchFilesRead() {
    List<Path> watched =
        Stream.concat(states.keySet().stream(), Stream.of(store.root().toAbsolutePath())).toList();
    for (Path file : FileSnapshot.files()) {
      if (watched.stream().noneMatch(file.normalize()::startsWith)) {
        states.put(file, HostFiles.stateOfTree(file).filter(_ -> !FileSnapshot.hasChanged(file)));
      }
    }
  }

  /// Call it after this run has changed one.
  public void wrote(Path path) {
    states.put(path.toAbsolutePath().normalize(), HostFiles.stateOfTree(path));
  }

  @Override
  public void on(Event event) {
    remember(event);
    listener.on(event);
  }

  private void remember(Event event) {
    switch (event) {
      case Event.Note(String text) -> messages.add("N" + text);
      case Event.Remark(Event message) -> remember(message);
      case Event.Warning(String text) -> messages.add("W" + text);
      case Event.Detail(String text) -> messages.add("D" + text);
      case Event.Provisional _ -> provisional = true;
      default -> {}
    }
  }

  /// The last answer, if it still holds and `reader` takes it. Then its messages are shown again.
  public <T> Optional<T> find(Function<String, Optional<T>> reader) {
    String[] parts = store.cachedText(key).orElse("").split(END, -1);
    if (parts.length < 3
        || !parts[0].equals(
            digest(Stream.of(parts).skip(3).map(Path::of).map(HostFiles::stateOfTree).toList()))) {
      return Optional.empty();
    }
    Optional<T> answer = reader.apply(parts[1]);
    if (answer.isPresent()) {
      parts[2]
          .lines()
          .map(line -> URLDecoder.decode(line, UTF_8))
          .map(RunMemory::event)
          .forEach(listener::on);
    }
    return answer;
  }

  /// Keeps nothing if a change could go unnoticed.
  public void keep(String answer) {
    if (!provisional && !states.containsValue(Optional.<Digest>empty())) {
      String encoded =
          messages.stream()
              .map(line -> URLEncoder.encode(line, UTF_8))
              .collect(Collectors.joining("\n"));
      store.cache(
          key,
          Stream.concat(
                  Stream.of(digest(states.values()), answer, encoded),
                  states.keySet().stream().map(Path::toString))
              .collect(Collectors.joining(END)));
    }
  }

  private static String digest(Collection<Optional<Digest>> all) {
    return Digest.ofUtf8(all.toString()).hash();
  }

  private static Event event(String line) {
    String text = line.replaceFirst("^.", "");
    return line.startsWith("W")
        ? new Event.Warning(text)
        : line.startsWith("D") ? new Event.Detail(text) : new Event.Note(text);
  }
}
