package org.asaman.engine.output;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.asaman.engine.event.Event;
import org.asaman.engine.load.LoadResult;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.WheelChecks;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The wheels of a build, as the answer in a [RunMemory].
///
/// @param unchanged whether the inputs are still those that the memory was asked for
public record RememberedWheels(
    RunMemory memory, Store store, Path output, BooleanSupplier unchanged) {

  private record Wheel(
      String name,
      String version,
      String fileName,
      Digest wheel,
      Digest record,
      WheelChecks checks) {}

  /// What such a run gave before. Its wheels and records are in the output folder again.
  public Optional<List<Outcome>> find() {
    long began = System.nanoTime();
    return memory
        .find(text ->
            read(text)
                .filter(all ->
                    all.stream()
                        .allMatch(one -> store.has(one.wheel()) && store.has(one.record()))))
        .map(wheels -> {
          memory.on(new Event.Planned(wheels.size()));
          OutputFolder folder = new OutputFolder(output, store);
          List<Outcome> outcomes = new ArrayList<>();
          for (Wheel wheel : wheels) {
            folder.replacing(wheel.fileName(), wheel.wheel()).ifPresent(memory::on);
            Path file = folder.place(wheel.fileName(), wheel.wheel(), wheel.record());
            memory.on(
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
    if (unchanged.getAsBoolean()) {
      memory.keep(JsonMapper.shared().writeValueAsString(wheels));
    }
  }

  private static WheelChecks checks(JsonNode node) {
    return new WheelChecks(
        Optional.of(node.required("lacks")).filter(JsonNode::isArray).map(RememberedWheels::texts),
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
  private static Optional<List<Wheel>> read(String text) {
    try {
      List<Wheel> wheels = new ArrayList<>();
      for (JsonNode wheel : JsonMapper.shared().readTree(text)) {
        wheels.add(
            new Wheel(
                wheel.required("name").stringValue(),
                wheel.required("version").stringValue(),
                wheel.required("fileName").stringValue(),
                digest(wheel.required("wheel")),
                digest(wheel.required("record")),
                checks(wheel.required("checks"))));
      }
      return Optional.of(wheels);
    } catch (JacksonException | IllegalArgumentException _) {
      return Optional.empty(); // of another version of this program
    }
  }
}
