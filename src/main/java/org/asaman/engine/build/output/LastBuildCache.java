package org.asaman.engine.build.output;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.build.loadtest.LoadTestResult;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.WheelCheckResults;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.RequirementLine;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The wheels of a build, as the answer in a [LastRunCache].
public record LastBuildCache(LastRunCache memory, CacheStore store, Path output) {
  /// The memory for a plan. It is empty if an input could change unnoticed.
  ///
  /// @param conditions describes the machine: its Python, compilers and indexes
  public static Optional<LastBuildCache> of(
      BuildPlan plan, Supplier<String> conditions, BuildContext host, ProgressListener listener) {
    BuildRequest request = plan.request();
    BuildSettings settings = request.settings();
    List<RequirementLine> lines =
        plan.inputs().stream().flatMap(input -> input.lines().stream()).toList();
    List<Path> folders =
        plan.index().findLinks().stream()
            .flatMap(link -> IndexOptions.localFolder(link).stream())
            .toList();
    if (plan.system().rootfs().isPresent()
        || request.bundle().isPresent()
        || !request.projects().isEmpty()
        || !settings.isolation()
        || settings.layout() != OutputLayout.WHEELS
        || !settings.toolchain().toCommandLine().isEmpty()
        || !settings.repair().isNone()
        || !lines.stream().allMatch(RequirementLine::isFixed)
        || folders.size() < plan.index().findLinks().size()) {
      return Optional.empty();
    }
    // Variables can change lines and installer settings. Some answers of an index hold for a day.
    List<?> key =
        List.of(
            request,
            conditions.get(),
            LocalDate.now(ZoneOffset.UTC),
            lines.stream()
                .map(line -> line.target() + " " + line.hashes() + line.configSettings())
                .toList(),
            Stream.concat(
                    plan.inputs().stream().map(RequirementsInput::installer),
                    plan.packages().stream().map(PackagePlan::installer))
                .map(InstallerConfig::fingerprint)
                .toList());
    LastRunCache memory = new LastRunCache(host, key, listener);
    request.sources().forEach(memory::watch);
    folders.forEach(memory::watch);
    return Optional.of(new LastBuildCache(memory, host.store(), settings.output()));
  }

  private record Wheel(
      String name,
      String version,
      String fileName,
      Digest wheel,
      Digest record,
      WheelCheckResults checks) {}

  /// What such a run gave before. Its wheels and records are in the output folder again.
  public Optional<List<PackageOutcome>> find() {
    long began = System.nanoTime();
    return memory
        .find(text ->
            read(text)
                .filter(all ->
                    all.stream()
                        .allMatch(one -> store.has(one.wheel()) && store.has(one.record()))))
        .map(wheels -> {
          memory.onEvent(new ProgressEvent.WorkPlanned(wheels.size()));
          OutputFolder folder = new OutputFolder(output, store);
          List<PackageOutcome> outcomes = new ArrayList<>();
          for (Wheel wheel : wheels) {
            folder.replacing(wheel.fileName(), wheel.wheel()).ifPresent(memory::onEvent);
            Path file = folder.place(wheel.fileName(), wheel.wheel(), wheel.record());
            memory.onEvent(
                new ProgressEvent.Finished(
                    wheel.name() + " " + wheel.version(), ProgressEvent.Outcome.CACHED, file.toString()));
            outcomes.add(
                new PackageOutcome.Wheel(
                    wheel.name(),
                    wheel.version(),
                    file,
                    wheel.wheel(),
                    wheel.record(),
                    /* cached= */ true,
                    Duration.ofNanos(System.nanoTime() - began),
                    wheel.checks()));
          }
          return outcomes;
        });
  }

  /// Keeps what the run gave, if it gave every wheel and no input changed meanwhile.
  public void keep(List<PackageOutcome> outcomes) {
    List<Wheel> wheels = new ArrayList<>();
    for (PackageOutcome outcome : outcomes) {
      if (!(outcome instanceof PackageOutcome.Wheel wheel)) {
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
    memory.watchReads();
    memory.keep(JsonMapper.shared().writeValueAsString(wheels));
  }

  private static WheelCheckResults checks(JsonNode node) {
    return new WheelCheckResults(
        Optional.of(node.required("lacks")).filter(JsonNode::isArray).map(LastBuildCache::texts),
        texts(node.required("lacksLibraries")),
        texts(node.required("copied")),
        Optional.of(node.required("load"))
            .filter(JsonNode::isObject)
            .map(load ->
                new LoadTestResult(
                    LoadTestResult.Status.valueOf(load.required("status").stringValue()),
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
