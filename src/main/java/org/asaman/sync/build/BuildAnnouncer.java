package org.asaman.sync.build;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.build.BuildEffortEstimator.DownloadPolicy;
import org.asaman.sync.build.BuildEffortEstimator.Effort;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// Prints the opening line of a sync, such as `3 packages: 2 cached, 1 to build`. Before any
/// compiler starts, it also prints a note that lists the packages which will take long to compile,
/// or ends the sync so that the user can be asked.
///
/// The sdists are analyzed in the background, so that downloads and pure Python builds do not wait.
/// Only a sync that may ask waits for that analysis.
final class BuildAnnouncer implements ProgressListener, AutoCloseable {
  private static final String INSTRUCTION = "press Ctrl-C and run";
  private static final Duration MAX_TIME_WITHOUT_QUESTION = Duration.ofMinutes(10);

  /// What a sync has to do for a package. If its targets differ, the later constant counts.
  private enum Work {
    UNCHANGED("unchanged"),
    FETCHED("fetched"),
    CACHED("cached"),
    RELOCK("to check for new build dependencies"),
    DOWNLOAD("to download"),
    BUILD("to build");

    private final String label;

    Work(String label) {
      this.label = label;
    }
  }

  private final SyncPlan plan;
  private final PublishedWheelFinder publishedWheels;
  private final DiskCacheStore store;
  private final SyncLog log;
  private final ProgressListener listener;
  private final BuildNoteFormatter formatter;
  private final ExecutorService background = Executors.newSingleThreadExecutor();
  private final CountDownLatch notesPrinted = new CountDownLatch(1);
  private final LongBuildPolicy policy;
  private final Map<ProjectName, Duration> named = new ConcurrentHashMap<>();
  private final AtomicBoolean hasAnnouncedBuilds = new AtomicBoolean();
  private volatile BuildForecast forecast;
  private volatile Optional<BuildEffortEstimator> estimator = Optional.empty();

  /// @param command the command line, for hints that add an option to it
  BuildAnnouncer(
      SyncPlan plan,
      PublishedWheelFinder publishedWheels,
      DiskCacheStore store,
      SyncLog log,
      List<String> command,
      LongBuildPolicy policy) {
    this.policy = policy;
    this.plan = plan;
    this.publishedWheels = publishedWheels;
    this.store = store;
    this.log = log;
    this.listener = log.console();
    this.formatter = new BuildNoteFormatter(plan, publishedWheels, new SyncCommandLine(command));
    this.forecast = new BuildForecast(plan, store);
  }

  /// Prints the opening line unless nothing is left to do, and starts to look for long builds.
  void announce() throws InterruptedException {
    // Load the index pages that the builds need concurrently. `compiles` caches its results.
    List<Boolean> _ =
        ParallelTasks.mapIo(plan.wheels(PlannedWheel.Action.BUILD), publishedWheels::compiles);
    IdentityHashMap<PlannedWheel, Work> work = new IdentityHashMap<>();
    plan.wheels().forEach(planned -> work.put(planned, predictWork(planned)));
    List<PlannedWheel> builds =
        plan.wheels().stream().filter(planned -> work.get(planned) == Work.BUILD).toList();
    long compiledCount =
        builds.stream()
            .filter(publishedWheels::compiles)
            .map(PlannedWheel::subject)
            .distinct()
            .count();
    BinaryOperator<Work> later = BinaryOperator.maxBy(Comparator.naturalOrder());
    Map<String, Work> workByPackage =
        plan.wheels().stream().collect(Collectors.toMap(PlannedWheel::subject, work::get, later));
    BuildEffortEstimator efforts =
        new BuildEffortEstimator(
            plan, builds, publishedWheels, store, DownloadPolicy.REUSED_BY_BUILDS);
    if (policy == LongBuildPolicy.ASK) {
      throwIfTooLong(efforts);
    }
    if (!plan.hasAllWheels() || workByPackage.containsValue(Work.RELOCK)) {
      listener.onEvent(new ProgressEvent.Overview(formatCounts(workByPackage, compiledCount)));
    }
    hasAnnouncedBuilds.set(workByPackage.containsValue(Work.BUILD));
    if (policy == LongBuildPolicy.ANSWERED) {
      return;
    }
    estimator = Optional.of(efforts);
    Runnable task =
        () -> {
          try {
            printNote(efforts.find(Effort.LONG));
          } catch (InterruptedException | CancellationException _) {
            Thread.currentThread().interrupt();
          } finally {
            notesPrinted.countDown();
          }
        };
    if (efforts.needsSdists()) {
      background.execute(task);
    } else {
      task.run();
    }
  }

  private void throwIfTooLong(BuildEffortEstimator efforts) throws InterruptedException {
    SortedMap<ProjectName, Duration> longBuilds = efforts.find(Effort.LONG);
    if (BuildNoteFormatter.sum(longBuilds.values()).compareTo(MAX_TIME_WITHOUT_QUESTION) > 0) {
      List<OnlyBinaryOptionValue> offers = formatter.listOffers(longBuilds);
      throw new LongBuildsException(
          BuildNoteFormatter.describe(longBuilds), offers, formatter.buildLaterHint(offers));
    }
  }

  private Work predictWork(PlannedWheel planned) {
    if (forecast.mayKeepAfterRelock(planned)) {
      return Work.RELOCK;
    }
    return switch (planned.action()) {
      case SHARE -> Work.UNCHANGED;
      case DOWNLOAD -> Work.DOWNLOAD;
      case KEEP -> {
        if (planned.entry().isPresent() && forecast.mayChangeBuildTools(planned)) {
          yield Work.RELOCK;
        }
        yield planned.chosenWheel().origin() == WheelFile.Origin.KEPT
            ? Work.UNCHANGED
            : Work.FETCHED;
      }
      case BUILD -> forecast.isCached(planned) ? Work.CACHED : Work.BUILD;
    };
  }

  private static String formatCounts(Map<String, Work> workByPackage, long compiledCount) {
    return ProblemFormatter.pluralize(workByPackage.size(), "package")
        + ": "
        + Stream.of(Work.values())
            .filter(workByPackage::containsValue)
            .map(work -> Collections.frequency(workByPackage.values(), work) + " " + work.label)
            .collect(Collectors.joining(", "))
        + (compiledCount == 0 ? "" : " (" + compiledCount + " with compiled code)");
  }

  /// Attributes the wheels that finish from now on to the settings of `newPlan`.
  void onSettingsChanged(SyncPlan newPlan) {
    forecast = new BuildForecast(newPlan, store);
  }

  /// Tracks which wheels are now in the cache. Blocks a build that may run a compiler until the
  /// notes about long builds have been printed.
  @Override
  public void onEvent(ProgressEvent event) {
    if (event instanceof ProgressEvent.BuildStarting build) {
      estimator.ifPresent(efforts -> beforeBuild(efforts, build));
    } else if (event instanceof ProgressEvent.WheelCached(WheelName name, Digest digest)) {
      forecast.markCached(name, digest);
    } else if (event instanceof ProgressEvent.Phase(_, String phase)
        && phase.equals(BuildActionExecutor.BUILD_PHASE)
        && !hasAnnouncedBuilds.getAndSet(true)) {
      listener.onEvent(new ProgressEvent.Overview("building wheels from source"));
    }
  }

  /// Also names a long build whose source could not be read in advance, such as one from git.
  private void beforeBuild(BuildEffortEstimator efforts, ProgressEvent.BuildStarting build) {
    ProjectName name = build.release().name();
    if (efforts.effortOf(name) == Effort.NONE) {
      return;
    }
    try {
      notesPrinted.await();
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while looking for long builds");
    }
    efforts.findLateEstimate(build).ifPresent(time -> printNote(Map.of(name, time)));
  }

  /// The command covers the packages of earlier notes too, so that the last one is enough.
  private void printNote(Map<ProjectName, Duration> longBuilds) {
    SortedMap<ProjectName, Duration> newLongBuilds = new TreeMap<>(longBuilds);
    newLongBuilds.keySet().removeIf(name -> !log.markAnnounced(name));
    if (!newLongBuilds.isEmpty()) {
      named.putAll(newLongBuilds);
      listener.note(
          BuildNoteFormatter.describe(newLongBuilds)
              .withHints(formatter.offerHints(named, List.of(), INSTRUCTION)));
    }
  }

  /// Stops reading sdists in the background.
  @Override
  public void close() {
    List<Runnable> _ = background.shutdownNow();
    background.close();
    notesPrinted.countDown();
  }
}
