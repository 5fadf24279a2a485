package org.asaman.engine.build.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildLogReporter;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.build.wheel.BuildToolWheelBuilder;
import org.asaman.engine.build.wheel.BuildToolWheelBuilder.OnMissingWheel;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.plan.PackageBuildPlan;
import org.asaman.engine.request.BuildSettings;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Builds the packages of one run concurrently, each after its build requirements. A failure stops
/// only the packages that depend on the failed one.
public final class ParallelBuildRunner<T> implements PackageBuildPipeline.Steps {

  private final BuildTaskGraph taskGraph;
  private final Map<Integer, TaskResult<T>> resultsByTask = new ConcurrentHashMap<>();

  private final BuildToolPrefetcher prefetcher;
  private final BuildSettings settings;
  private final WheelBuilder builder;
  private final BuildCompletionCallback<T> callback;
  private final ProgressListener listener;

  public ParallelBuildRunner(
      BuildToolPrefetcher prefetcher,
      BuildSettings settings,
      WheelBuilder builder,
      BuildCompletionCallback<T> callback,
      ProgressListener listener,
      List<PackageBuildPlan> packages) {
    this.prefetcher = prefetcher;
    this.settings = settings;
    this.builder = builder;
    this.callback = callback;
    this.listener = listener;
    this.taskGraph =
        settings.buildsToolsFromSource()
            ? BuildTaskGraph.withBuildRequirements(packages)
            : BuildTaskGraph.independent(packages);
  }

  /// The result of building one package.
  ///
  /// In the records below, `outcome` is the value that the [BuildCompletionCallback] returned. It
  /// is empty if the package was built only for use as a build tool.
  private sealed interface TaskResult<T> {
    record Built<T>(BuiltWheel wheel, Optional<T> outcome) implements TaskResult<T> {}

    record Reused<T>(T outcome) implements TaskResult<T> {}

    record Failed<T>(PackageBuildOutcome.Failed failure) implements TaskResult<T> {}
  }

  /// Builds the packages, at most `jobs` at a time. Returns one result per requested package, in
  /// the order requested. Each build requirement that failed to build adds one more result at the
  /// end.
  public List<T> run(int jobs) throws InterruptedException {
    int taskCount = taskGraph.plans().size();
    new PackageBuildPipeline(
            builder.sourcePreparer(),
            taskGraph.plans(),
            taskGraph.prerequisites(),
            this,
            builder.executesRemotely(),
            listener)
        .run(jobs);

    List<TaskResult<T>> results = IntStream.range(0, taskCount).mapToObj(this::resultOf).toList();
    if (settings.buildsToolsFromSource()) {
      reportBuildTools(results);
    }
    return results.stream()
        .flatMap(result ->
            switch (result) {
              case TaskResult.Built<T> built -> built.outcome().stream();
              case TaskResult.Reused<T> reused -> Stream.of(reused.outcome());
              case TaskResult.Failed<T> failed -> Stream.of(callback.onFailure(failed.failure()));
            })
        .toList();
  }

  private TaskResult<T> resultOf(int task) {
    return Objects.requireNonNull(resultsByTask.get(task), "the task did not run");
  }

  /// Returns false if the package needs no build, because a wheel built for another Python can be
  /// reused. Otherwise starts downloading its build tools, and returns true.
  @Override
  public boolean prepare(int task, SourcePackage source) {
    PackageBuildPlan plan = taskGraph.plans().get(task);
    Optional<T> existingOutcome =
        task < taskGraph.requestedCount() && !taskGraph.hasDependents(task)
            ? callback.findExisting(source)
            : Optional.empty();
    if (existingOutcome.isPresent()) {
      resultsByTask.put(task, new TaskResult.Reused<>(existingOutcome.get()));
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
  private void reportBuildTools(List<TaskResult<T>> results) {
    Set<String> binaryTools = new LinkedHashSet<>();
    for (TaskResult<T> result : results) {
      if (result instanceof TaskResult.Built<T> built) {
        built.wheel().attempt().toolWheels().stream()
            .filter(wheel -> wheel.origin() != BuildToolWheel.Origin.SOURCE)
            .map(wheel -> wheel.name() + " " + wheel.version() + " (" + wheel.origin() + ")")
            .forEach(binaryTools::add);
      }
    }
    listener.note(
        Message.of(
                "build dependencies built from source: "
                    + results.stream()
                        .skip(taskGraph.requestedCount())
                        .filter(TaskResult.Built.class::isInstance)
                        .count())
            .withDetail(
                "used as prebuilt wheels: "
                    + (binaryTools.isEmpty() ? "none" : String.join(", ", binaryTools))));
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
      listener.onEvent(wheel.finishedEvent("for other builds"));
    }
    resultsByTask.put(
        task,
        new TaskResult.Built<>(
            wheel,
            isBuildToolOnly
                ? Optional.empty()
                : Optional.of(callback.onBuilt(builder.requireFitsTargets(plan, wheel)))));
  }

  @Override
  public boolean needsErrorContext(int task) {
    return taskGraph.isBuildToolOnly(task);
  }

  @Override
  public void onFailure(int task, PackageBuildOutcome.Failed failure) {
    resultsByTask.put(task, new TaskResult.Failed<>(failure));
  }

  private void requirePrerequisitesBuilt(int task, SourcePackage source) {
    List<String> failedPackages = new ArrayList<>();
    for (int prerequisite : taskGraph.prerequisites().get(task)) {
      if (resultOf(prerequisite)
          instanceof TaskResult.Failed<T>(PackageBuildOutcome.Failed failure)) {
        failedPackages.add(failure.subject());
      }
    }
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
    return taskGraph
        .dependencyGraph(plan)
        .<BuildToolWheelProvider>map(graph ->
            (subject, pin) -> {
              BuildToolWheel.Origin origin = graph.origin(source.release(), pin.release());
              if (origin == BuildToolWheel.Origin.SOURCE
                  && resultOf(taskGraph.findTask(plan, pin.release()))
                      instanceof TaskResult.Built<T> built) {
                return BuildToolWheelBuilder.toToolWheel(built.wheel());
              }
              return indexProvider.fetch(subject, pin).withOrigin(origin);
            })
        .orElse(indexProvider);
  }
}
