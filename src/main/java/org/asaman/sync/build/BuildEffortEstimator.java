package org.asaman.sync.build;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.ExpectedBuildTime;
import org.asaman.build.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Predicts how long each package of a plan takes to compile, over all its targets.
///
/// It downloads an sdist only if the package may compile, and its time was never measured.
final class BuildEffortEstimator {
  /// How much a package compiles. If its targets differ, the later constant counts.
  enum Effort {
    NONE,
    SHORT,
    /// The source could not be read in advance.
    UNKNOWN,
    LONG
  }

  /// @param time zero unless the effort is [Effort#SHORT] or [Effort#LONG]
  private record Estimate(Effort effort, Duration time) {
    static final Estimate NONE = new Estimate(Effort.NONE, Duration.ZERO);
    static final Estimate UNKNOWN = new Estimate(Effort.UNKNOWN, Duration.ZERO);

    static Estimate of(Duration time) {
      return new Estimate(ExpectedBuildTime.isLong(time) ? Effort.LONG : Effort.SHORT, time);
    }

    Estimate plus(Estimate other) {
      return new Estimate(Collections.max(List.of(effort, other.effort)), time.plus(other.time));
    }
  }

  /// Which sdists may be downloaded.
  enum DownloadPolicy {
    ANY,
    /// Only those that the builds will not download again.
    REUSED_BY_BUILDS
  }

  private final SyncPlan plan;
  private final PublishedWheelFinder publishedWheels;
  private final DiskCacheStore store;
  private final DownloadPolicy downloads;
  private final SortedMap<ProjectName, List<PlannedWheel>> builds;
  private final ComputeOnceMap<ProjectName, Estimate> estimates = new ComputeOnceMap<>();

  /// After one failure, no other download waits for the index.
  private volatile boolean indexFailed;

  /// @param builds the wheels of `plan` that the cache will not supply
  BuildEffortEstimator(
      SyncPlan plan,
      List<PlannedWheel> builds,
      PublishedWheelFinder publishedWheels,
      DiskCacheStore store,
      DownloadPolicy downloads) {
    this.plan = plan;
    this.publishedWheels = publishedWheels;
    this.store = store;
    this.downloads = downloads;
    this.builds =
        builds.stream()
            .filter(planned -> planned.line().project().isPresent())
            .collect(
                Collectors.groupingBy(
                    planned -> planned.line().project().orElseThrow(),
                    TreeMap::new,
                    Collectors.toList()));
  }

  /// Returns the time of each package with this effort. It waits for all downloads.
  SortedMap<ProjectName, Duration> find(Effort effort) throws InterruptedException {
    List<Estimate> _ = ParallelTasks.mapIo(List.copyOf(builds.keySet()), this::estimate);
    SortedMap<ProjectName, Duration> times = new TreeMap<>();
    builds.keySet().stream()
        .filter(name -> effortOf(name) == effort)
        .forEach(name -> times.put(name, estimate(name).time()));
    return times;
  }

  /// Returns [Effort#UNKNOWN] for a package that is not planned, such as a build tool.
  Effort effortOf(ProjectName name) {
    return estimate(name).effort();
  }

  private Estimate estimate(ProjectName name) {
    return estimates.get(
        name,
        () ->
            builds.getOrDefault(name, List.of()).stream()
                .collect(Collectors.toMap(this::buildKey, this::tryEstimate, (first, _) -> first))
                .values()
                .stream()
                .reduce(Estimate::plus)
                .orElse(Estimate.UNKNOWN));
  }

  /// Returns equal values for wheels that one build makes. One `abi3` wheel serves all Pythons.
  private List<Object> buildKey(PlannedWheel planned) {
    PythonBuildTarget target = planned.target().key();
    boolean servesAllPythons =
        publishedWheels.publishedFor(planned.line()).orElse(List.of()).stream()
            .anyMatch(wheel -> wheel.fileName().contains("-abi3-"));
    return List.of(planned.line(), servesAllPythons ? target.platform() : target);
  }

  /// Returns the time of a build that is about to start, if it is long and its source could not be
  /// read before.
  Optional<Duration> findLateEstimate(ProgressEvent.BuildStarting build) {
    Release release = build.release();
    if (effortOf(release.name()) != Effort.UNKNOWN) {
      return Optional.empty();
    }
    List<PlannedWheel> planned = builds.getOrDefault(release.name(), List.of());
    return ExceptionTranslator.tryGet(() ->
            build.declaresExtensions().getAsBoolean()
                    || planned.stream().anyMatch(this::hasPublishedWheel)
                ? build.compileTime().get()
                : Duration.ZERO)
        .filter(ExpectedBuildTime::isLong)
        .filter(_ ->
            !planned.isEmpty() || !hasOnlyPureWheels(release.name(), release.version()::equals));
  }

  /// Hides every error, as the build meets it again and reports it in full.
  private Estimate tryEstimate(PlannedWheel planned) {
    try {
      return estimateWithoutSdist(planned).orElseGet(() -> estimateFromSdist(planned));
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException | OutOfMemoryError e) {
      if (e instanceof MachineSetupException
          || (e instanceof AsamanException error
              && error.problem().rootCause() instanceof Problem.IndexFailed)) {
        indexFailed = true;
      }
      return Estimate.UNKNOWN;
    }
  }

  /// Returns true if [#find] has to read an sdist, and so may take a while.
  boolean needsSdists() {
    return builds.values().stream()
        .flatMap(List::stream)
        .anyMatch(planned -> estimateWithoutSdist(planned).isEmpty());
  }

  /// Goes by the build lock, the published wheels and measured times. Returns empty if they do not
  /// tell.
  private Optional<Estimate> estimateWithoutSdist(PlannedWheel planned) {
    if (publishedWheels.compiles(planned)) {
      return planned
          .line()
          .project()
          .flatMap(new ExpectedBuildTime(store)::findByName)
          .map(Estimate::of);
    }
    if (planned.entry().isPresent() && plan.request().kind().hermetic()) {
      return Optional.of(Estimate.NONE); // The lock pins no compiler for it.
    }
    if (publishedWheels.publishedFor(planned.line()).isEmpty()) {
      return Optional.of(Estimate.UNKNOWN); // The index does not answer.
    }
    return Optional.of(Estimate.NONE).filter(_ -> hasPublishedWheel(planned));
  }

  private Estimate estimateFromSdist(PlannedWheel planned) {
    // A lock may omit the wheels, as after `--no-binary`.
    if (planned.line().target() instanceof RequirementTarget.Named(Requirement requirement)
        && !hasPublishedWheel(planned)
        && hasOnlyPureWheels(requirement.name(), planned.line().target()::allows)) {
      return Estimate.NONE;
    }
    SdistPrefetcher sdists = new SdistPrefetcher(store, publishedWheels.index());
    if (indexFailed
        || !SdistPrefetcher.hasArchive(planned.line())
        || (downloads == DownloadPolicy.REUSED_BY_BUILDS && !sdists.isReusedByBuild(planned))) {
      return Estimate.UNKNOWN;
    }
    SourcePackage source = sdists.fetch(planned);
    // A published wheel with machine code shows that it compiles, whatever its scripts look like.
    if (!new CompileTimeEstimator(source, store).declaresExtensions()
        && !hasPublishedWheel(planned)) {
      return Estimate.NONE;
    }
    return Estimate.of(new ExpectedBuildTime(store).ofCompiling(source));
  }

  /// Returns true if the index has wheels of these versions, and none is for just one platform.
  private boolean hasOnlyPureWheels(ProjectName name, Predicate<Version> versions) {
    List<WheelName> wheels =
        publishedWheels.listFiles(name).stream()
            .flatMap(file -> WheelName.tryParse(file.filename()).stream())
            .filter(wheel -> versions.test(wheel.release().version()))
            .toList();
    return !wheels.isEmpty() && wheels.stream().allMatch(WheelName::isForAnyPlatform);
  }

  private boolean hasPublishedWheel(PlannedWheel planned) {
    return !publishedWheels.publishedFor(planned.line()).orElse(List.of()).isEmpty();
  }
}
