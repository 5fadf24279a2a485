package org.asaman.sync.build;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildDurationCache;
import org.asaman.engine.execution.action.BuildActionExecutor;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.wheel.WheelName;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// Prints the opening line of a sync, such as `3 packages: 2 cached, 1 to build`, and names its
/// long compilations before they start.
final class BuildAnnouncer implements ProgressListener {
  /// The projects that take long, some with their minutes of processor time.
  private static final Map<ProjectName, Optional<Duration>> KNOWN_AS_LONG =
      ClasspathResources.lines("sync/build/long-builds.txt")
          .map(line -> line.split(" ", 2))
          .collect(
              Collectors.toMap(
                  row -> ProjectName.of(row[0]),
                  row ->
                      Stream.of(row)
                          .skip(1)
                          .findFirst()
                          .map(Long::parseLong)
                          .map(Duration::ofMinutes)));

  /// Parts of each build use one processor, so more than these save little time.
  private static final int MOST_USED = 4;

  /// What a sync has to do for a package. If its targets differ, the later constant counts.
  private enum Work {
    UNCHANGED("unchanged"),
    FETCHED("fetched"),
    CACHED("cached"),
    RELOCK("to check for new build dependencies"),
    DOWNLOAD("to download"),
    NO_SDIST("without a source distribution"),
    BUILD("to build");

    private final String label;

    Work(String label) {
      this.label = label;
    }
  }

  private final SyncPlan plan;
  private final PublishedWheelFinder publishedWheels;
  private final DiskCacheStore store;
  private final ProgressListener listener;
  private final Set<ProjectName> announced = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasAnnouncedBuilds = new AtomicBoolean();
  private volatile BuildForecast forecast;

  BuildAnnouncer(
      SyncPlan plan,
      PublishedWheelFinder publishedWheels,
      DiskCacheStore store,
      ProgressListener listener) {
    this.plan = plan;
    this.publishedWheels = publishedWheels;
    this.store = store;
    this.listener = listener;
    this.forecast = new BuildForecast(plan, store);
  }

  /// Prints the opening line unless nothing is left to do, and names the slow builds.
  void announce() throws InterruptedException {
    // This loads, concurrently, the index pages that the builds need.
    List<PlannedWheel> compiled =
        ParallelTasks.mapIo(
                plan.wheels(PlannedWheel.Action.BUILD),
                planned -> Optional.of(planned).filter(publishedWheels::compiles))
            .stream()
            .flatMap(Optional::stream)
            .filter(planned -> predictWork(planned) == Work.BUILD)
            .sorted(Comparator.comparing(PlannedWheel::subject))
            .toList();
    Map<String, Work> workByPackage =
        plan.wheels().stream()
            .collect(
                Collectors.toMap(
                    PlannedWheel::subject,
                    this::predictWork,
                    BinaryOperator.maxBy(Comparator.<Work>naturalOrder())));
    if (!plan.hasAllWheels() || workByPackage.containsValue(Work.RELOCK)) {
      long compiledCount = compiled.stream().map(PlannedWheel::subject).distinct().count();
      listener.onEvent(new ProgressEvent.Overview(formatCounts(workByPackage, compiledCount)));
    }
    hasAnnouncedBuilds.set(workByPackage.containsValue(Work.BUILD));
    announceLong(
        compiled.stream()
            .flatMap(planned -> planned.line().project().stream())
            .filter(KNOWN_AS_LONG::containsKey)
            .toList());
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
      case BUILD -> {
        if (forecast.isCached(planned)) {
          yield Work.CACHED;
        }
        yield publishedWheels.allowsOnlyWheels(planned) ? Work.NO_SDIST : Work.BUILD;
      }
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

  /// Records finished wheels, and announces the builds that [#announce] did not predict.
  @Override
  public void onEvent(ProgressEvent event) {
    if (event instanceof ProgressEvent.LongBuild(Release release)) {
      announceLong(List.of(release.name()));
    } else if (event instanceof ProgressEvent.WheelCached(WheelName name, Digest digest)) {
      forecast.markCached(name, digest);
    } else if (event instanceof ProgressEvent.Phase(_, String phase)
        && phase.equals(BuildActionExecutor.BUILD_PHASE)
        && !hasAnnouncedBuilds.getAndSet(true)) {
      listener.onEvent(new ProgressEvent.Overview("building wheels from source"));
    }
  }

  private void announceLong(List<ProjectName> all) {
    List<ProjectName> names = all.stream().filter(announced::add).toList();
    if (names.isEmpty()) {
      return;
    }
    // Do not suggest --only-binary under --locked, as it would have to change the settings.
    List<String> option =
        OnlyBinaryOptionValue.formatOptions(
            names.stream()
                .map(OnlyBinaryOptionValue::of)
                .filter(name -> !plan.request().locked() && publishedWheels.fits(name))
                .toList());
    Message message =
        Message.of(
            "compiling "
                + names.stream().map(ProjectName::value).collect(Collectors.joining(", "))
                + " may take "
                + expectedTime(names));
    listener.note(
        option.isEmpty()
            ? message
            : message.withHints(
                Hint.snippet(
                    "to use published wheels instead, press Ctrl-C and rerun with", option)));
  }

  /// Goes by the last builds here, or else by the known processor time.
  private String expectedTime(List<ProjectName> names) {
    int processors = Runtime.getRuntime().availableProcessors();
    List<Duration> times =
        names.stream()
            .flatMap(name ->
                new BuildDurationCache(store)
                        .find(name)
                        .or(() ->
                            KNOWN_AS_LONG
                                .getOrDefault(name, Optional.empty())
                                .map(time -> time.dividedBy(Math.min(processors, MOST_USED))))
                        .stream())
            .toList();
    long minutes = Math.ceilDiv(times.stream().mapToLong(Duration::toSeconds).sum(), 60);
    return times.isEmpty()
        ? "minutes"
        : (times.size() < names.size() ? "more than " : "about ")
            + ProblemFormatter.pluralize(minutes, "minute");
  }
}
