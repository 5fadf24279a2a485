package org.asaman.engine.lock;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.builder.BuildTools;
import org.asaman.engine.builder.PackageSources;
import org.asaman.engine.builder.WheelBuilder;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.frontend.Frontend;
import org.asaman.engine.frontend.PackageCrates;
import org.asaman.engine.frontend.RequirementSource;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.lockfile.LockedRequirement;
import org.asaman.engine.output.WheelOutput;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.run.NotBuilt;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.Pipeline;
import org.asaman.engine.run.Preparation;
import org.asaman.engine.system.Repair;
import org.asaman.formats.requirements.Release;

/// Finds out what a lock says of each package. If its wheel is wanted too, one start of its backend
/// gives both.
///
/// @param requirements takes the files of all build requirements that are found
public record PackagePinner(
    PackageSources sources,
    BuildTools tools,
    Frontend frontend,
    WheelBuilder builder,
    Preparation preparation,
    LockEntries entries,
    Map<Release, LockedRequirement> requirements,
    Listener listener) {

  /// Where wheels go that are built on the way.
  public record Builds(WheelOutput output, NotBuilt leftOut, Repair repair) {
    boolean wants(Release release) {
      return !leftOut.has(release);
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
  List<Pinned> pin(
      List<PackagePlan> plans, Optional<Builds> builds, Optional<Instant> newestKept, int atOnce)
      throws InterruptedException {
    Map<Integer, LockedPackage> found = new ConcurrentHashMap<>();
    Map<Integer, WheelOutput.Pending> outcomes = new ConcurrentHashMap<>();
    Pipeline.Steps steps =
        new Pipeline.Steps() {
          @Override
          public boolean prepare(int task, SourcePackage source) {
            builds
                .filter(some -> some.wants(source.release()))
                .ifPresent(some -> preparation.begin(() -> some.output().expect(source)));
            preparation.begin(plans.get(task), source);
            return true;
          }

          @Override
          public void work(int task, SourcePackage source, Supplier<Optional<Instant>> newest)
              throws InterruptedException {
            PackagePlan plan = plans.get(task);
            RequirementSource from =
                tools.of(
                    plan,
                    source,
                    () ->
                        Stream.concat(newestKept.stream(), newest.get().stream())
                            .max(Comparator.naturalOrder()),
                    tools.wheels(plan),
                    true);
            Consumer<Frontend.Attempt> keep =
                attempt -> {
                  if (plan.locked().isEmpty() && frontend.isAnswered(attempt)) {
                    found.put(task, entry(plan.wanted(), source, attempt));
                  }
                };
            if (builds.isPresent() && builds.get().wants(source.release())) {
              outcomes.put(
                  task,
                  builds
                      .get()
                      .output()
                      .wheel(builder.buildAlone(source, from, builds.get().repair(), keep)));
            } else {
              keep.accept(frontend.ask(source, from));
              listener.on(new Event.Finished(source.subject(), Event.Outcome.LOCKED, ""));
            }
          }

          @Override
          public boolean locates(int task) {
            return builds.isEmpty();
          }

          @Override
          public void failed(int task, Outcome.Failed why) {
            outcomes.put(task, () -> why);
          }
        };
    new Pipeline(sources, plans, Collections.nCopies(plans.size(), Set.of()), steps, listener)
        .run(atOnce);
    return IntStream.range(0, plans.size())
        .mapToObj(task ->
            new Pinned(
                plans
                    .get(task)
                    .locked()
                    .map(Pins.Locked::entry)
                    .or(() -> Optional.ofNullable(found.get(task))),
                Optional.ofNullable(outcomes.get(task))))
        .toList();
  }

  private LockedPackage entry(SdistRequest wanted, SourcePackage source, Frontend.Attempt attempt) {
    BuildRequirements resolved = attempt.requirements();
    resolved
        .dateWarnings(entries.sources().index())
        .forEach(warning -> listener.on(new Event.Warning(source.subject() + ": " + warning)));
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
        PackageCrates.locked(attempt.crates(), entries.store()),
        source.pins(),
        source.installer());
  }
}
