package org.asaman.build.steps.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.lock.file.BuildDependencyGraph;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.OnMissingWheel;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.WheelRepairSettings;

/// Builds the packages of one run concurrently, each after its build requirements. A failure stops
/// only the packages that depend on the failed one.
public final class ParallelBuildRunner<T> implements PackageBuildPipeline.Steps {

  private final BuildTaskGraph taskGraph;
  private final Map<Integer, BuiltWheel> wheels = new ConcurrentSkipListMap<>();
  private final Map<Integer, PackageBuildOutcome.Failed> failures = new ConcurrentHashMap<>();

  /// What the callback returned for each task. A package that is built only for use as a build tool
  /// has no entry.
  private final Map<Integer, T> outcomes = new ConcurrentHashMap<>();

  private final BuildToolPrefetcher prefetcher;
  private final BuildSettings settings;
  private final WheelBuilder builder;
  private final BuildCompletionCallback<T> callback;

  public ParallelBuildRunner(
      BuildToolPrefetcher prefetcher,
      BuildSettings settings,
      WheelBuilder builder,
      BuildCompletionCallback<T> callback,
      List<PackageBuildPlan> packages) {
    this.prefetcher = prefetcher;
    this.settings = settings;
    this.builder = builder;
    this.callback = callback;

    this.taskGraph =
        settings.buildsToolsFromSource()
            ? BuildTaskGraph.withBuildRequirements(packages)
            : BuildTaskGraph.independent(packages);
  }

  /// Builds the packages, at most `jobs` at a time. Returns one result per requested package, in
  /// the order requested. Each build requirement that failed to build adds one more result at the
  /// end.
  public List<T> run(int jobs) throws InterruptedException {
    new PackageBuildPipeline(builder, taskGraph.plans(), taskGraph.prerequisites(), this).run(jobs);
    if (settings.buildsToolsFromSource()) {
      reportBuildTools();
    }
    List<T> results = new ArrayList<>();
    for (int task = 0; task < taskGraph.plans().size(); task++) {
      PackageBuildOutcome.Failed failure = failures.get(task);
      if (failure != null) {
        results.add(callback.onFailure(failure));
      } else if (!taskGraph.isBuildToolOnly(task)) {
        results.add(Objects.requireNonNull(outcomes.get(task), "the task did not run"));
      }
    }
    return List.copyOf(results);
  }

  /// Returns false if the package needs no build, because a wheel built for another Python can be
  /// reused. Otherwise starts downloading its build tools, and returns true.
  @Override
  public boolean prepare(int task, SourcePackage source) {
    PackageBuildPlan plan = taskGraph.plans().get(task);
    Optional<T> existingOutcome =
        !taskGraph.isBuildToolOnly(task) && !taskGraph.hasDependents(task)
            ? callback.findExisting(source)
            : Optional.empty();
    if (existingOutcome.isPresent()) {
      outcomes.put(task, existingOutcome.get());
      return false;
    }
    if (!taskGraph.isBuildToolOnly(task)) {
      prefetcher.runInBackground(() -> callback.prepare(source));
    }
    if (taskGraph.dependencyGraph(plan).isEmpty()) {
      prefetcher.prefetch(plan, source);
    }
    return true;
  }

  /// Prints the number of build tools that were built from source, and the names of those that were
  /// downloaded as wheels.
  private void reportBuildTools() {
    long builtCount = wheels.keySet().stream().filter(taskGraph::isBuildToolOnly).count();
    String binaryTools =
        wheels.values().stream()
            .flatMap(wheel -> wheel.attempt().toolWheels().stream())
            .filter(tool -> tool.origin() != BuildToolWheel.Origin.SOURCE)
            .map(tool -> tool.name() + " " + tool.version() + " (" + tool.origin() + ")")
            .distinct()
            .collect(Collectors.joining(", "));
    Message note =
        Message.of("build dependencies built from source: " + builtCount)
            .withDetail(
                "used as prebuilt wheels: " + (binaryTools.isEmpty() ? "none" : binaryTools));
    builder.listener().note(note);
  }

  @Override
  public void execute(int task, SourcePackage source, Supplier<Optional<Instant>> newestUploadTime)
      throws InterruptedException {
    PackageBuildPlan plan = taskGraph.plans().get(task);
    boolean isBuildToolOnly = taskGraph.isBuildToolOnly(task);
    requirePrerequisitesBuilt(task, source);
    BuildToolWheelProvider wheelProvider = toolWheelProvider(plan, source);
    BuildRequirementProvider provider =
        builder
            .toolSelector()
            .select(plan, source, newestUploadTime, wheelProvider, OnMissingWheel.BUILD);
    // Skip auditwheel for a wheel that is used only to build other packages.
    BuiltWheel wheel =
        builder.buildExclusively(
            source, provider, isBuildToolOnly ? WheelRepairSettings.NONE : settings.repair());
    if (isBuildToolOnly || !callback.acceptsUncheckedPatches()) {
      BuiltWheel _ = builder.requirePatched(plan, wheel);
    }
    if (isBuildToolOnly) {
      builder.listener().onEvent(wheel.finishedEvent("for other builds"));
    } else {
      outcomes.put(task, callback.onBuilt(builder.requireFitsTargets(plan, wheel)));
    }
    wheels.put(task, wheel);
  }

  @Override
  public boolean needsErrorContext(int task) {
    return taskGraph.isBuildToolOnly(task);
  }

  @Override
  public void onFailure(int task, PackageBuildOutcome.Failed failure) {
    failures.put(task, failure);
  }

  private void requirePrerequisitesBuilt(int task, SourcePackage source) {
    List<String> failedPackages =
        taskGraph.prerequisites().get(task).stream()
            .flatMap(prerequisite -> Stream.ofNullable(failures.get(prerequisite)))
            .map(PackageBuildOutcome.Failed::subject)
            .toList();
    if (!failedPackages.isEmpty()) {
      throw BuildLogReporter.errorWithoutLog(
          source,
          "it needs " + String.join(", ", failedPackages) + ", which failed to build",
          Hint.of("fix that build failure first"));
    }
  }

  /// Returns a provider of the wheels for a package's build requirements.
  ///
  /// The wheels are normally downloaded. With `--build-deps=source`, they come from earlier builds
  /// in this run, unless an option such as `--allow-binary` permits a download.
  private BuildToolWheelProvider toolWheelProvider(PackageBuildPlan plan, SourcePackage source) {
    BuildToolWheelProvider indexProvider = builder.toolSelector().wheelProviderFor(plan);
    BuildDependencyGraph graph = taskGraph.dependencyGraph(plan).orElse(null);
    if (graph == null) {
      return indexProvider;
    }
    return (subject, pin) -> {
      BuildToolWheel.Origin origin = graph.origin(source.release(), pin.release());
      BuiltWheel built =
          origin == BuildToolWheel.Origin.SOURCE
              ? wheels.get(taskGraph.findTask(plan, pin.release()))
              : null;
      return built != null
          ? built.asBuildTool()
          : indexProvider.fetch(subject, pin).withOrigin(origin);
    };
  }
}
