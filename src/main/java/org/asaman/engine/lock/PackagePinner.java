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
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.SourceToolBuilder.OnMissingWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.build.output.WheelOutputHandler;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.PackagePipeline;
import org.asaman.engine.build.scheduler.BuildToolPrefetcher;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;

/// Finds out what a lock says of each package. If its wheel is wanted too, one start of its backend
/// gives both.
public final class PackagePinner {
  private final Map<Release, LockedRequirement> requirements = new ConcurrentHashMap<>();
  private final WheelBuilder builder;
  private final BuildToolPrefetcher preparation;
  private final LockEntryFactory entries;
  private final PinFile file;
  private final Optional<CondaUpgradeScope> upgrade;
  private final ProgressListener listener;

  public PackagePinner(
      WheelBuilder builder,
      BuildToolPrefetcher preparation,
      LockEntryFactory entries,
      LockPlan plan,
      ProgressListener listener) {
    this.file = plan.file();
    this.upgrade = plan.upgrade();
    this.builder = builder;
    this.preparation = preparation;
    this.entries = entries;
    this.listener = listener;
  }

  /// The files of all build requirements that were found so far.
  Map<Release, LockedRequirement> requirements() {
    return requirements;
  }

  /// The wheels that are built while packages are pinned, and where they go.
  public record Builds(BuildPlan wheels, WheelOutputHandler output) {
    boolean wants(PackagePlan plan) {
      return wheels.packages().contains(plan);
    }
  }

  /// How one package ended. After a failed build it has both parts.
  ///
  /// @param entry empty if its backend did not say what it requires
  /// @param outcome its wheel or its failure
  record Pinned(Optional<LockedPackage> entry, Optional<WheelOutputHandler.Pending> outcome) {}

  /// Gives the results in the order of the plans. A plan that has its pins is only built.
  ///
  /// @param newestKept the newest upload time of the lock's other packages
  List<Pinned> pin(List<PackagePlan> plans, Builds builds, Optional<Instant> newestKept, int atOnce)
      throws InterruptedException {
    Pass pass = new Pass(plans, builds, newestKept);
    new PackagePipeline(
            builder.sourcePreparer(),
            plans,
            Collections.nCopies(plans.size(), Set.of()),
            pass,
            builder.executesRemotely(),
            listener)
        .run(atOnce);
    return IntStream.range(0, plans.size()).mapToObj(pass::result).toList();
  }

  /// Returns an entry with the newer packages of conda-forge that `--upgrade` names.
  LockedPackage upgrade(PackagePlan plan, LockedPackage entry) throws InterruptedException {
    SourcePackage source =
        builder
            .system()
            .withPins(
                builder.sourcePreparer().fetch(plan),
                Optional.of(entry.pins()),
                entries.sources().index(),
                CachePolicy.REFRESH,
                listener);
    return entry.withPins(upgrader(entry, source).orElseThrow().upgrade());
  }

  private Optional<CondaPinUpgrader> upgrader(LockedPackage entry, SourcePackage source) {
    return upgrade.flatMap(
        libraries -> builder.system().pinUpgrader(libraries, entry, source, listener));
  }

  private final class Pass implements PackagePipeline.Steps {
    private final Map<Integer, LockedPackage> found = new ConcurrentHashMap<>();
    private final Map<Integer, WheelOutputHandler.Pending> outcomes = new ConcurrentHashMap<>();
    private final List<PackagePlan> plans;
    private final Builds builds;
    private final Optional<Instant> newestKept;

    Pass(List<PackagePlan> plans, Builds builds, Optional<Instant> newestKept) {
      this.plans = plans;
      this.builds = builds;
      this.newestKept = newestKept;
    }

    Pinned result(int task) {
      return new Pinned(
          plans
              .get(task)
              .locked()
              .map(PinSource.Locked::entry)
              .or(() -> Optional.ofNullable(found.get(task))),
          Optional.ofNullable(outcomes.get(task)));
    }

    @Override
    public boolean prepare(int task, SourcePackage source) {
      if (builds.wants(plans.get(task))) {
        preparation.begin(() -> builds.output().expect(source));
      }
      preparation.begin(plans.get(task), source);
      return true;
    }

    @Override
    public void work(int task, SourcePackage source, Supplier<Optional<Instant>> newest)
        throws InterruptedException {
      PackagePlan plan = plans.get(task);
      BuildToolSelector tools = builder.toolSelector();
      BuildRequirementProvider from =
          tools.select(
              plan,
              source,
              () ->
                  Stream.concat(newestKept.stream(), newest.get().stream())
                      .max(Comparator.naturalOrder()),
              tools.wheelProviderFor(plan),
              OnMissingWheel.BUILD);
      if (builds.wants(plan)) {
        WheelRepairSettings repair = builds.wheels().request().settings().repair();
        outcomes.put(task, builds.output().wheel(build(task, source, from, repair)));
      } else {
        keep(task, source, builder.frontend().queryRequirements(source, from));
        listener.onEvent(new ProgressEvent.Finished(source.subject(), ProgressEvent.Outcome.LOCKED, ""));
      }
    }

    private BuiltWheel build(int task, SourcePackage source, BuildRequirementProvider from, WheelRepairSettings repair)
        throws InterruptedException {
      if (plans.get(task).locked().isPresent()) {
        return builder.buildExclusively(source, from, repair);
      }
      // Colleagues and verifiers will check these pins, so a lock that they would refuse fails
      // here.
      if (!source.pins().packages().isEmpty()) {
        builder.sourcePreparer().system().checkPins(file, source, listener);
      }
      BuiltWheel wheel;
      try {
        wheel = builder.buildExclusively(source, from, repair);
      } catch (AsamanException failure) {
        // A failed build does not say what it required. Without that, no lock could be written.
        if (!failure.problem().mayPass()) {
          ValueOrProblem.capture(source.subject(), _ -> {}, () -> builder.frontend().queryRequirements(source, from))
              .value()
              .ifPresent(asked -> keep(task, source, asked));
        }
        throw failure;
      }
      keep(task, source, wheel.attempt());
      return wheel;
    }

    private void keep(int task, SourcePackage source, BuildFrontend.Attempt attempt) {
      LockedPackage entry = entry(plans.get(task).wanted(), source, attempt);
      found.put(task, entry);
      upgrader(entry, source).ifPresent(CondaPinUpgrader::reportHeldBack);
    }

    @Override
    public boolean locates(int task) {
      return builds.wheels().packages().isEmpty();
    }

    @Override
    public void failed(int task, PackageOutcome.Failed why) {
      outcomes.put(task, () -> why);
    }
  }

  private LockedPackage entry(SdistRequest wanted, SourcePackage source, BuildFrontend.Attempt attempt) {
    ResolvedBuildRequirements resolved = attempt.requirements();
    for (String text : resolved.cutoffWarnings(entries.sources().index())) {
      ProgressEvent warning = new ProgressEvent.Warning(source.subject() + ": " + text);
      // The lock pins the tools anyway, so their date matters only if the user named it.
      listener.onEvent(
          resolved.cutoff().filter(date -> date.reason() == ResolutionCutoff.Reason.ASKED).isPresent()
              ? warning
              : new ProgressEvent.VerboseMessage(warning));
    }

    for (PinnedBuildRequirement pin : resolved.pins()) {
      if (!requirements.containsKey(pin.release())) {
        requirements.put(pin.release(), entries.requirement(source, pin));
      }
    }
    return new LockedPackage(
        source.release(),
        Optional.of(
            entries.sdist(
                source,
                wanted instanceof SdistRequest.Line line
                    ? Optional.of(line.line())
                    : Optional.empty())),
        !(wanted instanceof SdistRequest.ForBuild),
        resolved.cutoff(),
        resolved.undatedProjects(),
        source.buildSystem().backend(),
        source.buildSystem().backendPath(),
        source.requires(),
        attempt.dynamicRequirements(),
        resolved.pins().stream().map(PinnedBuildRequirement::release).toList(),
        source.config().lockLines(),
        CrateProvider.toLockedCrates(attempt.crates(), entries.sources().store()),
        source.pins(),
        source.installer());
  }
}
