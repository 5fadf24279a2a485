package org.asaman.build.steps.scheduler;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.ExpectedBuildTime;
import org.asaman.build.steps.wheel.SourceCodePreparer;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ProcessorBudget;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

/// Processes packages concurrently. For each one, downloads the sdist, chooses compilers and
/// libraries, and then builds the wheel or pins the build tools. A failure stops only the affected
/// package.
public final class PackageBuildPipeline {
  private static final long SDIST_BYTES_PER_COST_UNIT = 256 << 10;

  private final SourceCodePreparer sourcePreparer;
  private final List<PackageBuildPlan> plans;
  private final Steps steps;
  private final ProgressListener listener;
  private final TaskScheduler scheduler;

  /// The tasks whose fetch has ended, in the order in which they get pinned.
  private final BlockingQueue<Integer> fetchedTasks = new LinkedBlockingQueue<>();

  private final Map<Integer, SourcePackage> fetchedSources = new ConcurrentHashMap<>();

  private final Map<Integer, SourcePackage> pinnedSources = new ConcurrentHashMap<>();
  private final Set<Instant> uploadTimes = ConcurrentHashMap.newKeySet();
  private final CountDownLatch pendingSources;
  private volatile boolean stopped;

  /// The callbacks that process each package. Their `task` parameter is the package's position in
  /// the list passed to the pipeline's constructor.
  public interface Steps {
    /// Called after a package's source has been fetched. Returns true to queue the package for
    /// [#execute], or false to skip it.
    boolean prepare(int task, SourcePackage source);

    /// Does the main work for a package: either builds it, or computes its entry for the build lock
    /// file.
    ///
    /// @param newestUploadTime the upload time of the newest sdist in this run. Calling `get()`
    ///   blocks until all sdists are downloaded
    void execute(int task, SourcePackage source, Supplier<Optional<Instant>> newestUploadTime)
        throws InterruptedException;

    /// Returns true if an error from [#execute] should say why the package is needed, for example
    /// as a build tool of another package.
    boolean needsErrorContext(int task);

    void onFailure(int task, PackageBuildOutcome.Failed failure);
  }

  /// Creates a pipeline for the given packages.
  ///
  /// @param prerequisites for each plan, the list positions of the plans that must finish before
  ///   it. Cycles are not allowed
  public PackageBuildPipeline(
      WheelBuilder builder,
      List<PackageBuildPlan> plans,
      List<Set<Integer>> prerequisites,
      Steps steps) {
    this.sourcePreparer = builder.sourcePreparer();
    this.plans = plans;
    this.steps = steps;
    this.listener = builder.listener();
    this.scheduler =
        new TaskScheduler(
            prerequisites, builder.executesRemotely() ? Integer.MAX_VALUE : maxMultiCoreBuilds());
    this.pendingSources = new CountDownLatch(plans.size());
  }

  /// Returns how many multi-core builds (Ninja, Cargo) may run at once. Each starts one compiler
  /// process per core. A second build uses the cores that the first leaves idle, so two are allowed
  /// if there is memory for both.
  private static int maxMultiCoreBuilds() {
    return ProcessorBudget.countCompilersThatFitMemory()
            >= 2L * Runtime.getRuntime().availableProcessors()
        ? 2
        : 1;
  }

  /// Processes at most `jobs` packages at a time, and blocks until all have finished or failed.
  public void run(int jobs) throws InterruptedException {
    listener.onEvent(new ProgressEvent.WorkPlanned(plans.size()));
    List<Integer> tasks = IntStream.range(0, plans.size()).boxed().toList();
    ParallelTasks.runAll(
        () -> ParallelTasks.mapIo(tasks, task -> stopOnError(() -> fetch(task))),
        // Pinning may wait for all sources, so it must not occupy the threads that fetch them.
        () ->
            ParallelTasks.map(
                2 * ParallelTasks.MAX_CONCURRENT_FETCHES,
                tasks,
                _ -> stopOnError(() -> pin(fetchedTasks.take()))),
        () -> scheduler.run(jobs, task -> stopOnError(() -> execute(task))));
  }

  /// Runs `step`, and cancels all pending tasks if it throws. Steps throw only for errors that are
  /// fatal to the whole run, such as a missing sandbox.
  private boolean stopOnError(ParallelTasks.InterruptibleRunnable step)
      throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (InterruptedException | RuntimeException | Error e) {
      stopped = true;
      scheduler.cancelPending();
      throw e;
    }
  }

  private void pin(int task) throws InterruptedException {
    SourcePackage source = fetchedSources.remove(task);
    if (source != null && !stopped) {
      runReportingFailure(
          task,
          plans.get(task).sdistRequest().subject(),
          /* addContext= */ true,
          () -> pinAndSchedule(task, source));
    }
    if (!pinnedSources.containsKey(task)) {
      scheduler.skip(task);
    }
  }

  private void fetch(int task) throws InterruptedException {
    String subject = plans.get(task).sdistRequest().subject();
    try {
      if (!stopped) {
        runReportingFailure(
            task,
            subject,
            /* addContext= */ true,
            () -> {
              listener.onEvent(new ProgressEvent.Phase(subject, "fetch"));
              SourcePackage source = sourcePreparer.fetchCompatible(plans.get(task));
              source.sdist().uploadTime().ifPresent(uploadTimes::add);
              scheduler.setEstimate(task, estimate(source));
              fetchedSources.put(task, source);
            });
      }
    } finally {
      fetchedTasks.add(task);
      pendingSources.countDown();
    }
  }

  private void pinAndSchedule(int task, SourcePackage unpinnedSource) {
    PackageBuildPlan plan = plans.get(task);
    listener.onEvent(new ProgressEvent.Phase(plan.sdistRequest().subject(), "lock build tools"));
    SourcePackage source = sourcePreparer.withPins(plan, unpinnedSource);
    boolean needsWork = steps.prepare(task, source);
    // Download the tools now, because a download during the build would block one of the few build
    // slots. Assembling the tools is CPU-bound, so that happens in the build's slot.
    sourcePreparer.system().fetchTools(source.pins());
    listener.onEvent(new ProgressEvent.Waiting(plan.sdistRequest().subject()));
    if (needsWork) {
      TaskEstimate estimate = estimate(source);
      pinnedSources.put(task, source);
      scheduler.markReady(task, estimate);
    }
  }

  /// Estimates the cost of a build, because starting slow builds first shortens the whole run.
  /// Among builds that compile nothing, a large sdist or setuptools gives a higher estimate.
  private TaskEstimate estimate(SourcePackage source) {
    boolean isSlowBackend = source.buildSystem().backend().startsWith("setuptools.");
    return new TaskEstimate(
        // A single build needs no order, so its sdist is not scanned.
        plans.size() == 1
            ? Duration.ZERO
            : new ExpectedBuildTime(sourcePreparer.sourceFetcher().store()).of(source),
        source.sdist().digest().size() / SDIST_BYTES_PER_COST_UNIT + (isSlowBackend ? 1 : 0),
        source.compilesInParallel());
  }

  private void execute(int task) throws InterruptedException {
    SourcePackage source = Objects.requireNonNull(pinnedSources.get(task));
    runReportingFailure(
        task,
        source.subject(),
        steps.needsErrorContext(task),
        () -> steps.execute(task, source, this::awaitNewestUploadTime));
  }

  private Optional<Instant> awaitNewestUploadTime() {
    try {
      pendingSources.await();
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while fetching sources");
    }
    return uploadTimes.stream().max(Comparator.naturalOrder());
  }

  private void runReportingFailure(
      int task, String subject, boolean addContext, ParallelTasks.InterruptibleRunnable step)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    try {
      step.run();
    } catch (MachineSetupException e) {
      throw e;
    } catch (RuntimeException | OutOfMemoryError e) {
      SdistFetchRequest sdistRequest = plans.get(task).sdistRequest();
      Problem problem = toProblem(subject, e);
      listener.onEvent(new ProgressEvent.Finished(subject, ProgressEvent.Outcome.FAILED, ""));
      Problem reportedProblem = addContext ? sdistRequest.addContext(problem) : problem;
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      Optional<ProjectName> project = sdistRequest.project();
      steps.onFailure(
          task, new PackageBuildOutcome.Failed(subject, project, reportedProblem, elapsed));
    }
  }

  /// Converts an exception from one package into a [Problem] to report. Rethrows a cancellation,
  /// which must stop all packages.
  private static Problem toProblem(String subject, Throwable failure) {
    return switch (failure) {
      case AsamanException exception -> exception.problem();
      case CancellationException cancellation -> throw cancellation;
      case OutOfMemoryError _ -> Problem.tooLarge(subject);
      case UncheckedIOException io -> AsamanException.badFile(io).problem();
      case RuntimeException bug -> new Problem.Bug(subject, bug);
      default -> throw new IllegalStateException(failure);
    };
  }
}
