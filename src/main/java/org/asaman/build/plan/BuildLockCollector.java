package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// Collects the locks of all Pythons and platforms, one after the other. A later target refers to
/// an earlier lock for each pure wheel that this lock builds, and so does not run its backend.
public final class BuildLockCollector {
  private final List<BuildLock> buildPythons = new ArrayList<>();
  private final List<BuildLock> targets = new ArrayList<>();
  private final Optional<MultiTargetBuildLock> oldLock;
  private final LockUpdateOptions updateOptions;
  private boolean hasFailed;

  /// The work that is left for one Python and platform.
  ///
  /// @param plan the plan without the packages that another Python builds
  /// @param shared the entries of those packages
  public record Step(LockfileUpdatePlan plan, Collection<Entry> shared) {}

  public BuildLockCollector(
      Optional<MultiTargetBuildLock> oldLock, LockUpdateOptions updateOptions) {
    this.oldLock = oldLock;
    this.updateOptions = updateOptions;
  }

  /// Begins the next plan of [BuildPlanner#planLock].
  ///
  /// @param wheels the wheels that the earlier locks give, as far as they are known
  public Step next(LockfileUpdatePlan plan, Map<Release, Path> wheels) {
    Map<RequirementLine, Entry> shared = plan.isTarget() ? findShared(plan, wheels) : Map.of();
    Set<RequirementLine> skipped = new HashSet<>(shared.keySet());
    if (hasFailed && plan.isTarget()) {
      skipped.addAll(findBuilt(plan.unlockedPlan(), wheels));
    }
    return new Step(plan.without(skipped), shared.values());
  }

  /// Takes the lock that a step's plan gave, which is empty if a package could not be pinned.
  public void finish(Step step, Optional<BuildLock> lock) {
    hasFailed |= lock.isEmpty();
    lock.map(ownLock -> withShared(ownLock, step.shared()))
        .ifPresent(step.plan().isTarget() ? targets::add : buildPythons::add);
  }

  /// Returns the requirements that already have a pure wheel which fits. After a failure no lock
  /// has their entries, but running their backends again could only add misleading errors.
  private static List<RequirementLine> findBuilt(BuildPlan plan, Map<Release, Path> wheels) {
    LockedInterpreter python = LockedInterpreter.of(plan.python());
    return plan.requirementLines().stream()
        .filter(line ->
            wheels.entrySet().stream()
                .anyMatch(wheel ->
                    line.allows(wheel.getKey())
                        && PureWheelCheck.findMismatch(
                                WheelName.of(wheel.getValue()), wheel.getValue(), python)
                            .isEmpty()))
        .toList();
  }

  /// Returns the new lock, unless a package could not be pinned.
  public Optional<MultiTargetBuildLock> result() {
    List<OwnProjectPins> projects = oldLock.map(MultiTargetBuildLock::projects).orElse(List.of());
    return hasFailed ? Optional.empty() : Optional.of(new MultiTargetBuildLock(targets, projects));
  }

  /// A package's entry, and the lock that has it.
  record Entry(BuildLock lock, LockedPackage entry) {}

  private Map<RequirementLine, Entry> findShared(
      LockfileUpdatePlan lockPlan, Map<Release, Path> wheels) {
    BuildPlan plan = lockPlan.unlockedPlan();
    Map<RequirementLine, Entry> shared = new HashMap<>();
    for (InterpreterFilteredRequirements input : plan.inputs()) {
      for (RequirementLine line : input.lines()) {
        BuildPythonPackages.pythonFor(plan, input, line)
            .flatMap(python ->
                findEntry(buildPythons.stream().filter(lock -> lock.python().equals(python)), line))
            .ifPresent(entry -> shared.put(line, entry));
      }
      for (PackageBuildPlan packagePlan : plan.packages()) {
        if (packagePlan.sdistRequest() instanceof SdistFetchRequest.FromRequirement request) {
          findEntry(targets.stream(), request.line())
              .filter(found ->
                  BuildLockStalenessReport.hasCurrentSettings(
                          found.lock(), found.entry(), request.line(), input, plan.request())
                      && fits(found.entry(), LockedInterpreter.of(plan.python()), wheels))
              .ifPresent(entry -> shared.put(request.line(), entry));
        }
      }
    }
    return shared;
  }

  private static Optional<Entry> findEntry(Stream<BuildLock> locks, RequirementLine line) {
    return locks
        .flatMap(lock ->
            lock.packages().values().stream()
                .filter(entry -> entry.requested() && entry.satisfies(line))
                .map(entry -> new Entry(lock, entry)))
        .findFirst();
  }

  /// Whether the wheel of this entry is pure and fits `python`. Without a wheel to look at, the
  /// answer of the old lock holds until the package changes.
  private boolean fits(LockedPackage entry, LockedInterpreter python, Map<Release, Path> wheels) {
    Path wheel = wheels.get(entry.release());
    if (wheel != null) {
      return PureWheelCheck.findMismatch(WheelName.of(wheel), wheel, python).isEmpty();
    }
    return !updateOptions.upgrades().contains(entry.release().name())
        && oldLock
            .flatMap(lock -> lock.find(python.target()))
            .map(target -> target.builders().get(entry.release()))
            .map(builder -> builder.packages().get(entry.release()))
            .filter(old ->
                old.sdist().sha256().equals(entry.sdist().sha256())
                    && old.settings().equals(entry.settings()))
            .isPresent();
  }

  private static BuildLock withShared(BuildLock lock, Collection<Entry> shared) {
    SortedMap<Release, BuildLock> builders = new TreeMap<>();
    SortedMap<Release, LockedPackage> packages = new TreeMap<>(lock.packages());
    for (Entry found : shared) {
      Release release = found.entry().release();
      // If the target builds the package anyway, as a build tool, that entry serves both purposes.
      if (packages.computeIfPresent(release, (_, tool) -> tool.withRequested(true)) == null) {
        builders.put(release, found.lock());
      }
    }
    return lock.copyWith(packages, lock.toolchain(), builders);
  }
}
