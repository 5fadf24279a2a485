package org.asaman.engine.lock;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.build.frontend.RustCrateProvider;
import org.asaman.engine.build.output.WheelOutputHandler;
import org.asaman.engine.build.scheduler.BuildToolPrefetcher;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.PackagePipeline;
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.BuildDependencyBuilder.OnMissingWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;

/// Creates each package's entry in the build lock by asking its backend for its build requirements.
/// If the package's wheel is requested too, the build itself yields the entry, which saves a
/// backend run.
public final class PackagePinner {
  private final Map<Release, LockedRequirement> requirements = new ConcurrentHashMap<>();
  private final WheelBuilder builder;
  private final BuildToolPrefetcher prefetcher;
  private final LockEntryFactory entryFactory;
  private final PinFile pinFile;
  private final Optional<CondaUpgradeScope> upgradeScope;
  private final ProgressListener listener;

  public PackagePinner(
      WheelBuilder builder,
      BuildToolPrefetcher prefetcher,
      LockEntryFactory entryFactory,
      LockPlan plan,
      ProgressListener listener) {
    this.pinFile = plan.file();
    this.upgradeScope = plan.upgradeScope();
    this.builder = builder;
    this.prefetcher = prefetcher;
    this.entryFactory = entryFactory;
    this.listener = listener;
  }

  /// Returns the build requirements pinned so far, with their files.
  Map<Release, LockedRequirement> requirements() {
    return requirements;
  }

  /// The wheels to build while pinning, and the handler that receives them.
  public record RequestedBuilds(BuildPlan buildPlan, WheelOutputHandler output) {
    boolean includes(PackagePlan plan) {
      return buildPlan.packages().contains(plan);
    }
  }

  /// The result of pinning one package. A package whose build failed can still have an entry.
  ///
  /// @param entry the lock entry; empty if the backend did not report its build requirements
  /// @param outcome the wheel or the failure; empty if the package was pinned without a build
  record Result(
      Optional<LockedPackage> entry, Optional<WheelOutputHandler.PendingOutcome> outcome) {}

  /// Pins the packages concurrently, and returns the results in the order of `plans`. A package
  /// that is already locked is only built.
  ///
  /// @param latestLockedUpload the latest sdist upload time among the packages already in the lock
  List<Result> pin(
      List<PackagePlan> plans,
      RequestedBuilds builds,
      Optional<Instant> latestLockedUpload,
      int jobs)
      throws InterruptedException {
    PinningSteps steps = new PinningSteps(plans, builds, latestLockedUpload);
    new PackagePipeline(
            builder.sourcePreparer(),
            plans,
            Collections.nCopies(plans.size(), Set.of()),
            steps,
            builder.executesRemotely(),
            listener)
        .run(jobs);
    return IntStream.range(0, plans.size()).mapToObj(steps::result).toList();
  }

  /// Returns a copy of the entry with newer versions of the conda packages that `--upgrade` names.
  LockedPackage upgrade(PackagePlan plan, LockedPackage entry) throws InterruptedException {
    SourcePackage source =
        builder
            .system()
            .withPinnedCondaPackages(
                builder.sourcePreparer().fetch(plan),
                Optional.of(entry.pins()),
                entryFactory.sourceFetcher().index(),
                CachePolicy.REFRESH,
                listener);
    return entry.withPins(createUpgrader(entry, source).orElseThrow().upgrade());
  }

  private Optional<CondaPinUpgrader> createUpgrader(LockedPackage entry, SourcePackage source) {
    return upgradeScope.flatMap(
        scope -> builder.system().pinUpgrader(scope, entry, source, listener));
  }

  private final class PinningSteps implements PackagePipeline.Steps {
    private final Map<Integer, LockedPackage> newEntries = new ConcurrentHashMap<>();
    private final Map<Integer, WheelOutputHandler.PendingOutcome> outcomes =
        new ConcurrentHashMap<>();
    private final List<PackagePlan> plans;
    private final RequestedBuilds builds;
    private final Optional<Instant> latestLockedUpload;

    PinningSteps(
        List<PackagePlan> plans, RequestedBuilds builds, Optional<Instant> latestLockedUpload) {
      this.plans = plans;
      this.builds = builds;
      this.latestLockedUpload = latestLockedUpload;
    }

    Result result(int task) {
      return new Result(
          plans
              .get(task)
              .lockedPins()
              .map(PinSource.Locked::entry)
              .or(() -> Optional.ofNullable(newEntries.get(task))),
          Optional.ofNullable(outcomes.get(task)));
    }

    @Override
    public boolean prepare(int task, SourcePackage source) {
      if (builds.includes(plans.get(task))) {
        prefetcher.runInBackground(() -> builds.output().prepare(source));
      }
      prefetcher.prefetch(plans.get(task), source);
      return true;
    }

    @Override
    public void execute(int task, SourcePackage source, Supplier<Optional<Instant>> latestUpload)
        throws InterruptedException {
      PackagePlan plan = plans.get(task);
      BuildToolSelector toolSelector = builder.toolSelector();
      BuildRequirementProvider requirementProvider =
          toolSelector.select(
              plan,
              source,
              () ->
                  Stream.concat(latestLockedUpload.stream(), latestUpload.get().stream())
                      .max(Comparator.naturalOrder()),
              toolSelector.wheelProviderFor(plan),
              OnMissingWheel.BUILD);
      if (builds.includes(plan)) {
        WheelRepairSettings repair = builds.buildPlan().request().settings().repair();
        outcomes.put(
            task, builds.output().onBuilt(build(task, source, requirementProvider, repair)));
      } else {
        addEntry(task, source, builder.frontend().queryRequirements(source, requirementProvider));
        listener.onEvent(
            new ProgressEvent.Finished(source.subject(), ProgressEvent.Outcome.LOCKED, ""));
      }
    }

    private BuiltWheel build(
        int task,
        SourcePackage source,
        BuildRequirementProvider requirementProvider,
        WheelRepairSettings repair)
        throws InterruptedException {
      if (plans.get(task).lockedPins().isPresent()) {
        return builder.buildExclusively(source, requirementProvider, repair);
      }
      // Everyone who later uses or verifies the lock checks these conda pins. Fail now instead of
      // writing a lock that they would reject.
      if (!source.pins().packages().isEmpty()) {
        builder.sourcePreparer().system().checkPins(pinFile, source, listener);
      }
      BuiltWheel wheel;
      try {
        wheel = builder.buildExclusively(source, requirementProvider, repair);
      } catch (AsamanException failure) {
        // A failed build does not report its build requirements. Query the backend separately, so
        // that the lock can still be written.
        if (!failure.problem().isTransient()) {
          ValueOrProblem.capture(
                  source.subject(),
                  _ -> {},
                  () -> builder.frontend().queryRequirements(source, requirementProvider))
              .value()
              .ifPresent(attempt -> addEntry(task, source, attempt));
        }
        throw failure;
      }
      addEntry(task, source, wheel.attempt());
      return wheel;
    }

    private void addEntry(int task, SourcePackage source, BuildFrontend.Attempt attempt) {
      LockedPackage entry = createEntry(plans.get(task).sdistRequest(), source, attempt);
      newEntries.put(task, entry);
      createUpgrader(entry, source).ifPresent(CondaPinUpgrader::reportHeldBack);
    }

    @Override
    public boolean needsErrorLocation(int task) {
      return builds.buildPlan().packages().isEmpty();
    }

    @Override
    public void onFailure(int task, PackageOutcome.Failed failure) {
      outcomes.put(task, () -> failure);
    }
  }

  private LockedPackage createEntry(
      SdistRequest request, SourcePackage source, BuildFrontend.Attempt attempt) {
    ResolvedBuildRequirements resolution = attempt.requirements();
    for (String message : resolution.cutoffWarnings(entryFactory.sourceFetcher().index())) {
      ProgressEvent warning = new ProgressEvent.Warning(source.subject() + ": " + message);
      // The lock pins the build tools anyway, so warn about the cutoff date only if the user set
      // it.
      listener.onEvent(
          resolution
                  .cutoff()
                  .filter(cutoff -> cutoff.reason() == ExcludeNewerCutoff.Reason.ASKED)
                  .isPresent()
              ? warning
              : new ProgressEvent.VerboseMessage(warning));
    }

    for (PinnedBuildRequirement pin : resolution.pins()) {
      if (!requirements.containsKey(pin.release())) {
        requirements.put(pin.release(), entryFactory.toolEntry(source, pin));
      }
    }
    return new LockedPackage(
        source.release(),
        Optional.of(
            entryFactory.sdistEntry(
                source,
                request instanceof SdistRequest.FromRequirement line
                    ? Optional.of(line.line())
                    : Optional.empty())),
        !(request instanceof SdistRequest.BuildTool),
        resolution.cutoff(),
        resolution.undatedProjects(),
        source.buildSystem().backend(),
        source.buildSystem().backendPath(),
        source.buildRequirements(),
        attempt.dynamicRequirements(),
        resolution.pins().stream().map(PinnedBuildRequirement::release).toList(),
        source.config().lockLines(),
        RustCrateProvider.toLockedCrates(attempt.crates(), entryFactory.sourceFetcher().store()),
        source.pins(),
        source.installer());
  }
}
