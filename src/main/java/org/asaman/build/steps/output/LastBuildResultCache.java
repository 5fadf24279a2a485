package org.asaman.build.steps.output;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.steps.loadtest.WheelLoadResult;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.scheduler.WheelCheckResults;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.LastRunCache;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.project.InterpreterFilteredRequirements;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Remembers which wheels the previous `asaman build` produced. If no input has changed, the next
/// run restores those wheels and skips all other work.
public record LastBuildResultCache(LastRunCache runCache, DiskCacheStore store, Path output) {
  /// Returns the cache for this build's results, or empty if caching is unsafe. Caching is unsafe
  /// if an input can change unnoticed, such as an unpinned requirement or a remote `--find-links`
  /// page.
  ///
  /// @param machineState supplies a description of this machine's Python, compilers and package
  ///   indexes. The description becomes part of the cache key
  public static Optional<LastBuildResultCache> of(
      BuildPlan plan,
      Supplier<String> machineState,
      SharedBuildResources resources,
      ProgressListener listener) {
    BuildRequest request = plan.request();
    BuildSettings settings = request.settings();
    List<RequirementLine> requirements = plan.requirementLines();
    List<Path> findLinksFolders =
        plan.indexOptions().findLinks().stream()
            .flatMap(link -> PackageIndexOptions.localFolder(link).stream())
            .toList();
    if (plan.system().rootfs().isPresent()
        || request.bundle().isPresent()
        || !request.projects().isEmpty()
        || !settings.isolation()
        || settings.layout() != OutputFolderLayout.WHEELS
        || !settings.toolchain().toArguments().isEmpty()
        || !settings.repair().isNone()
        || !requirements.stream().allMatch(RequirementLine::isPinnedOrLocal)
        || findLinksFolders.size() < plan.indexOptions().findLinks().size()) {
      return Optional.empty();
    }
    // The cache key includes the parsed requirements and uv or pip settings, because environment
    // variables can change them even if no file changes. It also includes today's date, because
    // cached index responses can expire after a day.
    List<?> key =
        List.of(
            request,
            machineState.get(),
            LocalDate.now(ZoneOffset.UTC),
            requirements.stream()
                .map(requirement ->
                    requirement.target()
                        + " "
                        + requirement.hashes()
                        + requirement.configSettings())
                .toList(),
            Stream.concat(
                    plan.inputs().stream().map(InterpreterFilteredRequirements::installer),
                    plan.packages().stream().map(PackageBuildPlan::installer))
                .map(PackageManagerBuildConfig::fingerprint)
                .toList());
    LastRunCache runCache =
        new LastRunCache(resources.store(), resources.environment(), key, listener);
    request.sdists().forEach(runCache.inputs()::watch);
    findLinksFolders.forEach(runCache.inputs()::watch);
    return Optional.of(new LastBuildResultCache(runCache, resources.store(), settings.output()));
  }

  /// A wheel that the previous build produced. Do not rename these fields: they are the JSON keys
  /// in the cache.
  ///
  /// @param record the digest of the wheel's `*.build.json` file
  private record CachedWheel(
      String name,
      String version,
      String fileName,
      Digest wheel,
      Digest record,
      WheelCheckResults checks) {}

  /// If an earlier build had the same inputs, copies its wheels and their `*.build.json` files from
  /// the cache to the output folder. Returns one result per wheel, or empty on a cache miss.
  public Optional<List<PackageBuildOutcome>> restore() {
    long startNanos = System.nanoTime();
    return runCache
        .find(json ->
            parseWheels(json)
                .filter(wheels ->
                    wheels.stream()
                        .allMatch(wheel -> store.has(wheel.wheel()) && store.has(wheel.record()))))
        .map(wheels -> {
          runCache.onEvent(new ProgressEvent.WorkPlanned(wheels.size()));
          OutputFolder folder = new OutputFolder(output, store);
          List<PackageBuildOutcome> outcomes = new ArrayList<>();
          for (CachedWheel wheel : wheels) {
            folder.replacementEvent(wheel.fileName(), wheel.wheel()).ifPresent(runCache::onEvent);
            Path file = folder.write(wheel.fileName(), wheel.wheel(), wheel.record());
            runCache.onEvent(
                new ProgressEvent.Finished(
                    wheel.name() + " " + wheel.version(),
                    ProgressEvent.Outcome.CACHED,
                    file.toString()));
            outcomes.add(
                new PackageBuildOutcome.Wheel(
                    wheel.name(),
                    wheel.version(),
                    file,
                    wheel.wheel(),
                    wheel.record(),
                    /* cached= */ true,
                    Duration.ofNanos(System.nanoTime() - startNanos),
                    wheel.checks()));
          }
          return outcomes;
        });
  }

  /// Saves this build's list of wheels for the next run. Saves nothing if a package failed or was
  /// downloaded instead of built, or if an input file changed during the build.
  public void save(List<PackageBuildOutcome> outcomes) {
    List<CachedWheel> wheels = new ArrayList<>();
    for (PackageBuildOutcome outcome : outcomes) {
      if (!(outcome instanceof PackageBuildOutcome.Wheel wheel)) {
        return;
      }
      String fileName = String.valueOf(wheel.file().getFileName());
      wheels.add(
          new CachedWheel(
              wheel.name(),
              wheel.version(),
              fileName,
              wheel.digest(),
              wheel.record(),
              wheel.checks()));
    }
    runCache.inputs().watchReads();
    runCache.save(JsonMapper.shared().writeValueAsString(wheels));
  }

  private static WheelCheckResults parseChecks(JsonNode node) {
    return new WheelCheckResults(
        Optional.of(node.required("lacks"))
            .filter(JsonNode::isArray)
            .map(LastBuildResultCache::parseStrings),
        parseStrings(node.required("lacksLibraries")),
        parseStrings(node.required("copied")),
        Optional.of(node.required("load"))
            .filter(JsonNode::isObject)
            .map(load ->
                new WheelLoadResult(
                    WheelLoadResult.Status.valueOf(load.required("status").stringValue()),
                    load.required("reason").stringValue(),
                    parseStrings(load.required("imported")))),
        Optional.empty());
  }

  private static List<String> parseStrings(JsonNode array) {
    return array.valueStream().map(JsonNode::stringValue).toList();
  }

  private static Digest parseDigest(JsonNode node) {
    return new Digest(node.required("hash").stringValue(), node.required("size").longValue());
  }

  /// Parses the cached JSON with Jackson's tree model. Data binding loads many more classes, which
  /// would slow down a no-op run.
  private static Optional<List<CachedWheel>> parseWheels(String json) {
    try {
      List<CachedWheel> wheels = new ArrayList<>();
      for (JsonNode wheel : JsonMapper.shared().readTree(json)) {
        wheels.add(
            new CachedWheel(
                wheel.required("name").stringValue(),
                wheel.required("version").stringValue(),
                wheel.required("fileName").stringValue(),
                parseDigest(wheel.required("wheel")),
                parseDigest(wheel.required("record")),
                parseChecks(wheel.required("checks"))));
      }
      return Optional.of(wheels);
    } catch (JacksonException | IllegalArgumentException _) {
      // Another asaman version wrote this JSON. Treat it as a cache miss.
      return Optional.empty();
    }
  }
}
