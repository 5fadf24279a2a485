package org.asaman.engine.build.scheduler;

import com.sun.management.OperatingSystemMXBean;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.asaman.engine.build.wheel.SourcePreparer;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;

/// Takes each package from its source through its pins to its work, without waiting for the others.
/// A failure stops only its package.
public final class PackagePipeline {
  private static final long LARGE = 256 << 10;
  private static final long COMPILER_MEMORY = 900L << 20;

  private final SourcePreparer sources;
  private final List<PackagePlan> plans;
  private final Steps steps;
  private final ProgressListener listener;
  private final TaskScheduler schedule;
  private final Semaphore downloads = new Semaphore(ParallelTasks.MAX_CONCURRENT_FETCHES, true);
  private final Semaphore pinning = new Semaphore(2 * ParallelTasks.MAX_CONCURRENT_FETCHES, true);
  private final Map<Integer, SourcePackage> pinned = new ConcurrentHashMap<>();
  private final Set<Instant> uploads = ConcurrentHashMap.newKeySet();
  private final CountDownLatch unread;
  private volatile boolean stopped;

  /// What a run does with its packages. A task is the number of a plan.
  public interface Steps {
    /// Gets ready while the package waits for its turn.
    ///
    /// @return false if it needs no work
    boolean prepare(int task, SourcePackage source);

    /// Does the package's work, on a thread that lives as long as the call.
    ///
    /// @param newest waits for all sources, and gives their newest upload time
    void work(int task, SourcePackage source, Supplier<Optional<Instant>> newest)
        throws InterruptedException;

    /// Whether an error of that work names what asks for the package.
    boolean locates(int task);

    void failed(int task, PackageOutcome.Failed why);
  }

  /// Makes a pipeline for one run.
  ///
  /// @param before for each task those that must have ended; free of cycles
  /// @param onServer whether other machines run the builds
  public PackagePipeline(
      SourcePreparer sources,
      List<PackagePlan> plans,
      List<Set<Integer>> before,
      Steps steps,
      boolean onServer,
      ProgressListener listener) {
    this.sources = sources;
    this.plans = plans;
    this.steps = steps;
    this.listener = listener;
    this.schedule = new TaskScheduler(before, onServer ? Integer.MAX_VALUE : wideBuildsAtOnce());
    this.unread = new CountDownLatch(plans.size());
  }

  /// Ninja, Cargo and the like start a compiler for each processor. A second such build fills the
  /// gaps of the first, if there is memory for both.
  private static int wideBuildsAtOnce() {
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    return memory / Runtime.getRuntime().availableProcessors() >= 2 * COMPILER_MEMORY ? 2 : 1;
  }

  /// Returns when each package has had its work, or has failed.
  public void run(int atOnce) throws InterruptedException {
    listener.onEvent(new ProgressEvent.WorkPlanned(plans.size()));
    List<Integer> tasks = IntStream.range(0, plans.size()).boxed().toList();
    ParallelTasks.runAll(
        () -> ParallelTasks.mapUnbounded(tasks, task -> stopOnError(() -> fetch(task))),
        () -> schedule.run(atOnce, task -> stopOnError(() -> work(task))));
  }

  /// After a fault of the whole run, such as a missing sandbox, nothing new starts.
  private boolean stopOnError(ParallelTasks.InterruptibleRunnable part) throws InterruptedException {
    try {
      part.run();
      return true;
    } catch (InterruptedException | RuntimeException | Error e) {
      stopped = true;
      schedule.giveUp();
      throw e;
    }
  }

  private void fetch(int task) throws InterruptedException {
    attempt(
        task,
        plans.get(task).wanted().subject(),
        /* located= */ true,
        () -> {
          Optional<SourcePackage> source = read(task);
          pinning.acquire();
          try {
            source.filter(_ -> !stopped).ifPresent(found -> pin(task, found));
          } finally {
            pinning.release();
          }
        });
    if (!pinned.containsKey(task)) {
      schedule.skip(task);
    }
  }

  private Optional<SourcePackage> read(int task) throws InterruptedException {
    downloads.acquire();
    try {
      if (stopped) {
        return Optional.empty();
      }
      listener.onEvent(new ProgressEvent.Phase(plans.get(task).wanted().subject(), "fetch"));
      SourcePackage source = sources.fetchCompatible(plans.get(task));
      source.sdist().uploadTime().ifPresent(uploads::add);
      return Optional.of(source);
    } finally {
      downloads.release();
      unread.countDown();
    }
  }

  private void pin(int task, SourcePackage read) {
    PackagePlan plan = plans.get(task);
    listener.onEvent(new ProgressEvent.Phase(plan.wanted().subject(), "pin"));
    SourcePackage source = sources.withPins(plan, read);
    boolean needsWork = steps.prepare(task, source);
    // Compilers are downloaded here, so that no job waits for them while other packages could run.
    Optional<Digest> _ = sources.system().rootfsDigest(source.pins());
    listener.onEvent(new ProgressEvent.Waiting(plan.wanted().subject()));
    if (needsWork) {
      pinned.put(task, source);
      schedule.release(task, effort(source), source.compilesInParallel());
    }
  }

  /// Machine code, large sdists and the slowest backend start first, so that no processor waits for
  /// them at the end.
  private static long effort(SourcePackage source) {
    boolean slow = source.buildSystem().backend().startsWith("setuptools.");
    long bySize = source.sdist().digest().size() / LARGE + (slow ? 1 : 0);
    return source.pins().packages().isEmpty() ? bySize : bySize + Integer.MAX_VALUE;
  }

  private void work(int task) throws InterruptedException {
    SourcePackage source = Objects.requireNonNull(pinned.get(task));
    attempt(
        task, source.subject(), steps.locates(task), () -> steps.work(task, source, this::newest));
  }

  private Optional<Instant> newest() {
    try {
      unread.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while fetching sources");
    }
    return uploads.stream().max(Comparator.naturalOrder());
  }

  private void attempt(int task, String subject, boolean located, ParallelTasks.InterruptibleRunnable part)
      throws InterruptedException {
    long began = System.nanoTime();
    try {
      part.run();
    } catch (SetupException e) {
      throw e;
    } catch (RuntimeException | OutOfMemoryError e) {
      SdistRequest wanted = plans.get(task).wanted();
      Problem problem = problem(subject, e);
      listener.onEvent(new ProgressEvent.Finished(subject, ProgressEvent.Outcome.FAILED, ""));
      Problem shown = located ? wanted.located(problem) : problem;
      Duration time = Duration.ofNanos(System.nanoTime() - began);
      steps.failed(task, new PackageOutcome.Failed(subject, wanted.project(), shown, time));
    }
  }

  /// What ended one package; an interruption ends all.
  private static Problem problem(String subject, Throwable failure) {
    return switch (failure) {
      case AsamanException known -> known.problem();
      case CancellationException interrupted -> throw interrupted;
      case OutOfMemoryError _ -> Problem.tooLarge(subject);
      case UncheckedIOException io -> AsamanException.badFile(io).problem();
      case RuntimeException bug -> new Problem.Bug(subject, bug);
      default -> throw new IllegalStateException(failure);
    };
  }
}
