package org.asaman.build.pinning;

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
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.LockfileUpdatePlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.frontend.RustCrateProvider;
import org.asaman.build.steps.output.ValidatingWheelWriter;
import org.asaman.build.steps.scheduler.BuildToolPrefetcher;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.scheduler.PackageBuildPipeline;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.OnMissingWheel;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.WheelRepairSettings;

/// Asks each package's build backend for its build requirements, and pins them in the build lock.
///
/// If the caller also wants a wheel, a single run of the backend both reports the requirements and
/// builds the wheel.
public final class BuildRequirementPinner {
  private final Map<Release, LockedBuildRequirement> requirements = new ConcurrentHashMap<>();
  private final WheelBuilder builder;
  private final BuildToolPrefetcher prefetcher;
  private final LockEntryFactory entryFactory;
  private final LockfileUpdatePlan lockPlan;
  private final RequestedBuilds builds;
  private final ProgressListener listener;

  public BuildRequirementPinner(
      WheelBuilder builder,
      BuildToolPrefetcher prefetcher,
      LockEntryFactory entryFactory,
      LockfileUpdatePlan lockPlan,
      RequestedBuilds builds) {
    this.lockPlan = lockPlan;
    this.builds = builds;
    this.builder = builder;
    this.prefetcher = prefetcher;
    this.entryFactory = entryFactory;
    this.listener = builder.listener();
  }

  /// Returns the build tools pinned so far, each with the URLs and hashes of its wheels and sdist.
  Map<Release, LockedBuildRequirement> requirements() {
    return requirements;
  }

  /// The packages whose wheels should be built while their build requirements are pinned, and the
  /// writer that receives those wheels.
  ///
  /// @param jobs how many packages to process at once
  public record RequestedBuilds(BuildPlan buildPlan, ValidatingWheelWriter output, int jobs) {
    boolean includes(PackageBuildPlan plan) {
      return buildPlan.packages().contains(plan);
    }
  }

  /// The result of pinning one package's build requirements, and optionally building its wheel.
  /// Pinning can succeed even if the build fails.
  ///
  /// @param entry the package's entry for the build lock file; empty if pinning failed
  /// @param outcome the built wheel or the error; empty if the package was pinned without being
  ///   built
  record Result(
      Optional<LockedPackage> entry, Optional<ValidatingWheelWriter.PendingOutcome> outcome) {}

  /// Pins the build requirements of all packages concurrently, and builds the requested wheels.
  /// Packages that are already locked keep their pins. Returns one result per plan, in order.
  ///
  /// @param latestLockedUpload the upload time of the newest sdist that is already locked. If a
  ///   package's build requirements cannot be resolved, asaman may retry with this time as the
  ///   `--exclude-newer` date
  List<Result> pin(List<PackageBuildPlan> plans, Optional<Instant> latestLockedUpload)
      throws InterruptedException {
    PinningSteps steps = new PinningSteps(plans, latestLockedUpload);
    new PackageBuildPipeline(builder, plans, Collections.nCopies(plans.size(), Set.of()), steps)
        .run(builds.jobs());
    return IntStream.range(0, plans.size()).mapToObj(steps::result).toList();
  }

  /// Applies `--upgrade` to the conda packages (compilers and libraries) in one entry of the build
  /// lock file. Returns the updated entry.
  LockedPackage upgrade(PackageBuildPlan plan, LockedPackage entry) throws InterruptedException {
    SourcePackage fetched = builder.sourcePreparer().fetch(plan);
    PackageIndexClient index = entryFactory.sourceFetcher().index();
    TargetSystem system = builder.system();
    SourcePackage source =
        system.withPinnedCondaPackages(
            fetched, Optional.of(entry.pins()), index, CachePolicy.REFRESH, listener);
    return entry.withPins(createUpgrader(entry, source).orElseThrow().upgrade());
  }

  private Optional<CondaPinUpgrader> createUpgrader(LockedPackage entry, SourcePackage source) {
    return lockPlan
        .upgradeScope()
        .flatMap(filter -> builder.system().pinUpgrader(filter, entry, source, listener));
  }

  private final class PinningSteps implements PackageBuildPipeline.Steps {
    private final Map<Integer, LockedPackage> newEntries = new ConcurrentHashMap<>();
    private final Map<Integer, ValidatingWheelWriter.PendingOutcome> outcomes =
        new ConcurrentHashMap<>();
    private final List<PackageBuildPlan> plans;
    private final Optional<Instant> latestLockedUpload;

    PinningSteps(List<PackageBuildPlan> plans, Optional<Instant> latestLockedUpload) {
      this.plans = plans;
      this.latestLockedUpload = latestLockedUpload;
    }

    Result result(int task) {
      return new Result(
          plans
              .get(task)
              .lockedPins()
              .map(PinnedVersionsOrigin.Locked::entry)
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
      PackageBuildPlan plan = plans.get(task);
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
        BuiltWheel wheel = build(task, source, requirementProvider);
        outcomes.put(task, builds.output().onBuilt(builder.requireFitsTargets(plan, wheel)));
      } else {
        addEntry(task, source, builder.frontend().queryRequirements(source, requirementProvider));
        listener.onEvent(
            new ProgressEvent.Finished(source.subject(), ProgressEvent.Outcome.LOCKED, ""));
      }
    }

    private BuiltWheel build(
        int task, SourcePackage source, BuildRequirementProvider requirementProvider)
        throws InterruptedException {
      WheelRepairSettings repair = builds.buildPlan().request().settings().repair();
      if (plans.get(task).lockedPins().isPresent()) {
        return builder.buildExclusively(source, requirementProvider, repair);
      }
      // Validate the pinned conda packages before they are written to the build lock file. Later
      // builds and verifications run the same check, and would reject a file with invalid pins.
      if (!source.pins().packages().isEmpty()) {
        builder.system().checkPins(lockPlan.file(), source, listener);
      }
      BuiltWheel wheel;
      try {
        wheel = builder.buildExclusively(source, requirementProvider, repair);
      } catch (AsamanException failure) {
        // The build failed, but the package's build requirements should still be pinned in the
        // build lock file. Run the build backend again, only to list those requirements.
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
      LockedPackage entry = createEntry(plans.get(task), source, attempt);
      newEntries.put(task, entry);
      createUpgrader(entry, source).ifPresent(CondaPinUpgrader::reportHeldBack);
    }

    @Override
    public boolean needsErrorContext(int task) {
      return builds.buildPlan().packages().isEmpty();
    }

    @Override
    public void onFailure(int task, PackageBuildOutcome.Failed failure) {
      outcomes.put(task, () -> failure);
    }
  }

  private LockedPackage createEntry(
      PackageBuildPlan plan, SourcePackage source, BuildFrontend.Attempt attempt) {
    ResolvedBuildRequirements resolution = attempt.requirements();
    for (Message message : resolution.cutoffWarnings(entryFactory.sourceFetcher().index())) {
      ProgressEvent warning = new ProgressEvent.Warning(message.at(source.subject()));
      // Always show this warning about the cutoff date if the user passed `--exclude-newer`.
      // Otherwise show it only in verbose mode, because the date rarely matters once the build
      // tools are pinned.
      listener.onEvent(
          resolution.cutoff().filter(ExcludeNewerCutoff::isExplicit).isPresent()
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
        Optional.of(entryFactory.sdistEntry(source, plan.requirementLine())),
        !(plan.sdistRequest() instanceof SdistFetchRequest.BuildTool),
        resolution.cutoff(),
        resolution.undatedProjects(),
        source.buildSystem().backend(),
        source.buildSystem().backendPath(),
        source.buildRequirements(),
        attempt.dynamicRequirements(),
        resolution.releases(),
        source.config().lockLines(),
        RustCrateProvider.toLockedCrates(attempt.crates(), entryFactory.sourceFetcher().store()),
        source.pins(),
        source.installer());
  }
}
