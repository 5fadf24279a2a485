package org.asaman.engine.output;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.load.LoadResult;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.WheelChecks;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What a whole run gave: another one in which nothing changed only looks whether the wheels still
/// lie there. It hears what a run says, to say it again then.
public final class RunMemory implements Listener {

  private final Store store;
  private final Path output;
  private final Digest question;
  private final BooleanSupplier unchanged;
  private final Listener listener;
  private volatile boolean provisional;
  private final List<Line> said = Collections.synchronizedList(new ArrayList<>());

  /// @param question names all that decides what the run gives
  /// @param unchanged whether the inputs are still those that the question names
  public RunMemory(
      Store store, Path output, String question, BooleanSupplier unchanged, Listener listener) {
    this.unchanged = unchanged;
    this.store = store;
    this.output = output;
    this.question = Digest.ofUtf8("run 6\n" + output.toAbsolutePath() + "\n" + question);
    this.listener = listener;
  }

  private record Line(boolean warning, String text) {
    Event event() {
      return warning ? new Event.Warning(text) : new Event.Note(text);
    }
  }

  private record Wheel(
      String name,
      String version,
      String fileName,
      Digest wheel,
      Digest record,
      WheelChecks checks) {}

  private record Answer(List<Line> said, List<Wheel> wheels) {}

  @Override
  public void on(Event event) {
    switch (event) {
      case Event.Note(String text) -> said.add(new Line(false, text));
      case Event.Warning(String text) -> said.add(new Line(true, text));
      case Event.Provisional _ -> provisional = true;
      default -> {}
    }
    listener.on(event);
  }

  /// What such a run gave before. Its wheels and records are in the output folder again.
  public Optional<List<Outcome>> find() {
    long began = System.nanoTime();
    return store
        .cached(question)
        .flatMap(RunMemory::read)
        .filter(answer ->
            answer.wheels().stream()
                .allMatch(wheel -> store.has(wheel.wheel()) && store.has(wheel.record())))
        .map(answer -> {
          listener.on(new Event.Planned(answer.wheels().size()));
          answer.said().forEach(line -> listener.on(line.event()));
          OutputFolder folder = new OutputFolder(output, store);
          List<Outcome> outcomes = new ArrayList<>();
          for (Wheel wheel : answer.wheels()) {
            folder.replacing(wheel.fileName(), wheel.wheel()).ifPresent(listener::on);
            Path file = folder.place(wheel.fileName(), wheel.wheel(), wheel.record());
            listener.on(
                new Event.Finished(
                    wheel.name() + " " + wheel.version(), Event.Outcome.CACHED, file.toString()));
            outcomes.add(
                new Outcome.Wheel(
                    wheel.name(),
                    wheel.version(),
                    file,
                    wheel.wheel(),
                    wheel.record(),
                    true,
                    Duration.ofNanos(System.nanoTime() - began),
                    wheel.checks()));
          }
          return outcomes;
        });
  }

  /// Keeps what the run gave, if it gave every wheel and no input changed meanwhile.
  public void keep(List<Outcome> outcomes) {
    List<Wheel> wheels = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      if (!(outcome instanceof Outcome.Wheel wheel)) {
        return;
      }
      String fileName = String.valueOf(wheel.file().getFileName());
      wheels.add(
          new Wheel(
              wheel.name(),
              wheel.version(),
              fileName,
              wheel.digest(),
              wheel.record(),
              wheel.checks()));
    }
    if (!provisional && unchanged.getAsBoolean()) {
      store.cache(
          question, JsonMapper.shared().writeValueAsBytes(new Answer(List.copyOf(said), wheels)));
    }
  }

  private static WheelChecks checks(JsonNode node) {
    return new WheelChecks(
        Optional.of(node.required("lacks")).filter(JsonNode::isArray).map(RunMemory::texts),
        texts(node.required("lacksLibraries")),
        texts(node.required("copied")),
        Optional.of(node.required("load"))
            .filter(JsonNode::isObject)
            .map(load ->
                new LoadResult(
                    LoadResult.Status.valueOf(load.required("status").stringValue()),
                    load.required("reason").stringValue(),
                    texts(load.required("imported")))));
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::stringValue).toList();
  }

  private static Digest digest(JsonNode node) {
    return new Digest(node.required("hash").stringValue(), node.required("size").longValue());
  }

  /// Reads a tree, because binding records loads many more classes, and this run is short.
  private static Optional<Answer> read(byte[] bytes) {
    try {
      JsonNode answer = JsonMapper.shared().readTree(bytes);
      List<Line> lines = new ArrayList<>();
      for (JsonNode line : answer.required("said")) {
        lines.add(
            new Line(line.required("warning").booleanValue(), line.required("text").stringValue()));
      }
      List<Wheel> wheels = new ArrayList<>();
      for (JsonNode wheel : answer.required("wheels")) {
        wheels.add(
            new Wheel(
                wheel.required("name").stringValue(),
                wheel.required("version").stringValue(),
                wheel.required("fileName").stringValue(),
                digest(wheel.required("wheel")),
                digest(wheel.required("record")),
                checks(wheel.required("checks"))));
      }
      return Optional.of(new Answer(lines, wheels));
    } catch (JacksonException | IllegalArgumentException _) {
      return Optional.empty(); // of another version of this program
    }
  }
}
