package org.asaman.sync.build;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildDurationCache;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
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
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Says when a sync starts to build, and names its long compilations before they start.
///
/// It does not count the builds. Whether a wheel is cached is known only after its sdist and build
/// dependencies have been fetched.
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

  private final SyncPlan plan;
  private final PublishedWheelFinder publishedWheels;
  private final DiskCacheStore store;
  private final ProgressListener listener;
  private final Set<ProjectName> announced = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasStartedBuilding = new AtomicBoolean();

  BuildAnnouncer(
      SyncPlan plan,
      PublishedWheelFinder publishedWheels,
      DiskCacheStore store,
      ProgressListener listener) {
    this.plan = plan;
    this.publishedWheels = publishedWheels;
    this.store = store;
    this.listener = listener;
  }

  /// Names the missing wheels that are known to compile slowly.
  void announce() throws InterruptedException {
    List<PlannedWheel> buildable =
        plan.wheels(PlannedWheel.Action.BUILD).stream()
            .filter(planned -> !planned.line().listsOnlyWheels())
            .sorted(Comparator.comparing(PlannedWheel::subject))
            .toList();
    // This also loads, concurrently, the index pages that the builds need.
    List<PlannedWheel> compiled =
        ParallelTasks.mapIo(
                buildable, planned -> Optional.of(planned).filter(publishedWheels::compiles))
            .stream()
            .flatMap(Optional::stream)
            .toList();
    announceLong(
        compiled.stream()
            .filter(planned -> store.findValue(finished(planned)).isEmpty())
            .flatMap(planned -> planned.line().project().stream())
            .filter(KNOWN_AS_LONG::containsKey)
            .toList());
  }

  /// Remembers the long builds that a failed sync finished, so the next sync does not announce
  /// them.
  void rememberFinished(List<PackageBuildOutcome> outcomes) {
    Set<String> done =
        PackageBuildOutcome.builtWheels(outcomes).stream()
            .map(PackageBuildOutcome.Wheel::name)
            .collect(Collectors.toSet());
    plan.wheels(PlannedWheel.Action.BUILD).stream()
        .filter(planned ->
            planned
                .line()
                .project()
                .filter(name -> announced.contains(name) && done.contains(name.value()))
                .isPresent())
        .forEach(planned -> store.putValue(finished(planned), finished(planned)));
  }

  private static Digest finished(PlannedWheel wheel) {
    return Digest.ofUtf8("long build 1\n" + wheel.subject() + "\n" + wheel.target().key());
  }

  /// Announces the first build, and each build that is expected to take long.
  @Override
  public void onEvent(ProgressEvent event) {
    if (event instanceof ProgressEvent.LongBuild(Release release)) {
      announceLong(List.of(release.name()));
    } else if (event instanceof ProgressEvent.Phase(_, String phase)
        && phase.equals(BuildActionExecutor.BUILD_PHASE)
        && !hasStartedBuilding.getAndSet(true)) {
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
                + expectedTime(names)
                + ", unless already cached");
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
