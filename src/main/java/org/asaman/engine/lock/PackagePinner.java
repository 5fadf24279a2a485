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
import org.asaman.engine.build.wheel.BuildTools;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.SourceTools.OnMissingWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.buildenv.resolver.AsOf;
import org.asaman.engine.buildenv.resolver.BuildPin;
import org.asaman.engine.buildenv.resolver.BuildRequirements;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.Frontend;
import org.asaman.engine.build.frontend.PackageCrates;
import org.asaman.engine.build.frontend.RequirementSource;
import org.asaman.engine.toolchain.hermetic.PinUpgrader;
import org.asaman.engine.toolchain.hermetic.UpgradeScope;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.build.output.WheelOutput;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.build.scheduler.Outcome;
import org.asaman.engine.build.scheduler.Pipeline;
import org.asaman.engine.build.scheduler.Preparation;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.Repair;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;

/// Finds out what a lock says of each package. If its wheel is wanted too, one start of its backend
/// gives both.
public final class PackagePinner {
  private final Map<Release, LockedRequirement> requirements = new ConcurrentHashMap<>();
  private final WheelBuilder builder;
  private final Preparation preparation;
  private final LockEntries entries;
  private final PinFile file;
  private final Optional<UpgradeScope> upgrade;
  private final Listener listener;

  public PackagePinner(
      WheelBuilder builder,
      Preparation preparation,
      LockEntries entries,
      LockPlan plan,
      Listener listener) {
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
  public record Builds(BuildPlan wheels, WheelOutput output) {
    boolean wants(PackagePlan plan) {
      return wheels.packages().contains(plan);
    }
  }

  /// How one package ended. After a failed build it has both parts.
  ///
  /// @param entry empty if its backend did not say what it requires
  /// @param outcome its wheel or its failure
  record Pinned(Optional<LockedPackage> entry, Optional<WheelOutput.Pending> outcome) {}

  /// Gives the results in the order of the plans. A plan that has its pins is only built.
  ///
  /// @param newestKept the newest upload time of the lock's other packages
  List<Pinned> pin(List<PackagePlan> plans, Builds builds, Optional<Instant> newestKept, int atOnce)
      throws InterruptedException {
    Pass pass = new Pass(plans, builds, newestKept);
    new Pipeline(
            builder.sources(),
            plans,
            Collections.nCopies(plans.size(), Set.of()),
            pass,
            builder.executesElsewhere(),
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
                builder.sources().read(plan),
                Optional.of(entry.pins()),
                entries.sources().index(),
                CachePolicy.REFRESH,
                listener);
    return entry.withPins(upgrader(entry, source).orElseThrow().move());
  }

  private Optional<PinUpgrader> upgrader(LockedPackage entry, SourcePackage source) {
    return upgrade.flatMap(
        libraries -> builder.system().upgrader(libraries, entry, source, listener));
  }

  private final class Pass implements Pipeline.Steps {
    private final Map<Integer, LockedPackage> found = new ConcurrentHashMap<>();
    private final Map<Integer, WheelOutput.Pending> outcomes = new ConcurrentHashMap<>();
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
              .map(Pins.Locked::entry)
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
      BuildTools tools = builder.tools();
      RequirementSource from =
          tools.of(
              plan,
              source,
              () ->
                  Stream.concat(newestKept.stream(), newest.get().stream())
                      .max(Comparator.naturalOrder()),
              tools.wheels(plan),
              OnMissingWheel.BUILD);
      if (builds.wants(plan)) {
        Repair repair = builds.wheels().request().settings().repair();
        outcomes.put(task, builds.output().wheel(build(task, source, from, repair)));
      } else {
        keep(task, source, builder.frontend().ask(source, from));
        listener.on(new Event.Finished(source.subject(), Event.Outcome.LOCKED, ""));
      }
    }

    private BuiltWheel build(int task, SourcePackage source, RequirementSource from, Repair repair)
        throws InterruptedException {
      if (plans.get(task).locked().isPresent()) {
        return builder.buildAlone(source, from, repair);
      }
      // Colleagues and verifiers will check these pins, so a lock that they would refuse fails
      // here.
      if (!source.pins().packages().isEmpty()) {
        builder.sources().system().checkPins(file, source, listener);
      }
      BuiltWheel wheel;
      try {
        wheel = builder.buildAlone(source, from, repair);
      } catch (AsamanException failure) {
        // A failed build does not say what it required. Without that, no lock could be written.
        if (!failure.problem().mayPass()) {
          ValueOrProblem.of(source.subject(), _ -> {}, () -> builder.frontend().ask(source, from))
              .value()
              .ifPresent(asked -> keep(task, source, asked));
        }
        throw failure;
      }
      keep(task, source, wheel.attempt());
      return wheel;
    }

    private void keep(int task, SourcePackage source, Frontend.Attempt attempt) {
      LockedPackage entry = entry(plans.get(task).wanted(), source, attempt);
      found.put(task, entry);
      upgrader(entry, source).ifPresent(PinUpgrader::reportHeldBack);
    }

    @Override
    public boolean locates(int task) {
      return builds.wheels().packages().isEmpty();
    }

    @Override
    public void failed(int task, Outcome.Failed why) {
      outcomes.put(task, () -> why);
    }
  }

  private LockedPackage entry(SdistRequest wanted, SourcePackage source, Frontend.Attempt attempt) {
    BuildRequirements resolved = attempt.requirements();
    for (String text : resolved.dateWarnings(entries.sources().index())) {
      Event warning = new Event.Warning(source.subject() + ": " + text);
      // The lock pins the tools anyway, so their date matters only if the user named it.
      listener.on(
          resolved.asOf().filter(date -> date.reason() == AsOf.Reason.ASKED).isPresent()
              ? warning
              : new Event.Remark(warning));
    }

    for (BuildPin pin : resolved.pins()) {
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
        resolved.asOf(),
        resolved.undated(),
        source.buildSystem().backend(),
        source.buildSystem().backendPath(),
        source.requires(),
        attempt.dynamic(),
        resolved.pins().stream().map(BuildPin::release).toList(),
        source.config().facts(),
        PackageCrates.locked(attempt.crates(), entries.sources().store()),
        source.pins(),
        source.installer());
  }
}
