package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.service.request.BuildDepsMode;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// What `asaman lock` has to find out, and what it keeps of the old lock.
///
/// @param unlocked the packages that the old lock does not cover, or the project with its old lock
/// @param fromSource whether build tools are to be built from source
/// @param requested the other lines, each with its entry of the old lock
/// @param kept all entries of the old lock that still hold
/// @param old the files of their build tools
/// @param cachePolicy whether indexes are asked again for what the cache has resolved
/// @param upgrade what `--upgrade` changes in the kept entries; empty unless the lock is hermetic
public record LockPlan(
    BuildPlan unlocked,
    PinFile file,
    boolean fromSource,
    Config config,
    List<PackagePlan> requested,
    SortedMap<Release, LockedPackage> kept,
    SortedMap<Release, LockedRequirement> old,
    CachePolicy cachePolicy,
    Optional<CondaUpgradeScope> upgrade) {
  /// The wheels of the `wanted` lines that can be built while the lock is made.
  ///
  /// A package waits for the new lock if it gets a newer library, or has a build tool that is built
  /// from source and may get new pins.
  public BuildPlan wheels(Predicate<RequirementLine> wanted) {
    Stream<PackagePlan> ready =
        requested.stream()
            .filter(plan -> {
              PinSource.Locked pins = plan.locked().orElseThrow();
              return upgrade.filter(libraries -> libraries.mayChange(pins.entry())).isEmpty()
                  && pins.entry().buildRequirements().stream()
                      .noneMatch(tool -> pins.lock().requirement(tool).isSourceOnly());
            });
    return unlocked.withPackages(
        Stream.concat(unlocked.packages().stream(), ready)
            .filter(plan ->
                !fromSource
                    && plan.wanted() instanceof SdistRequest.Line source
                    && wanted.test(source.line()))
            .toList(),
        unlocked.published().stream().filter(wheel -> wanted.test(wheel.line())).toList(),
        List.of());
  }

  static LockPlan ofProject(
      BuildPlan plan,
      Path folder,
      InstallerConfig installer,
      InputFileCache.Lock before,
      LockUpdateOptions choice) {
    refuseIf(
        choice.buildDeps().equals(Optional.of(BuildDepsMode.SOURCE)),
        "--build-deps=source is for requirements files",
        "leave it out for a project");
    Optional<BuildLock> old =
        choice.isUpgrade()
            ? Optional.empty()
            : before
                .toRenew()
                .get()
                .map(lock -> lock.bestMatch(plan.python().target()))
                .filter(lock -> !lock.packages().isEmpty());
    ProjectPlan project = ProjectPlan.toLock(folder, installer, old);
    return new LockPlan(
        plan.withPackages(List.of(), List.of(), List.of(project)),
        before.file(),
        /* fromSource= */ false,
        Config.NONE,
        /* requested= */ List.of(),
        /* kept= */ new TreeMap<>(),
        /* old= */ new TreeMap<>(),
        CachePolicy.REFRESH,
        /* upgrade= */ Optional.empty());
  }

  static LockPlan ofRequirements(
      BuildPlan plan, InputFileCache.Lock beside, LockUpdateOptions choice, boolean fromSource) {
    RequirementsInput input = plan.inputs().getFirst();
    Optional<LockStatus> status =
        (choice.upgradeAll() ? Optional.<MultiTargetLock>empty() : beside.toRenew().get())
            .map(lock ->
                LockStatus.of(lock, LockedInterpreter.of(plan.python()), input, plan.request()));
    Optional<BuildLock> old = status.map(LockStatus::lock);
    Optional<LockStatus> usable =
        status.filter(one ->
            !one.has(LockStatus.Reason.PYTHON) && one.lock().isValidWith(plan.system().toolchain()));
    Config config =
        old.map(input::configWithBinariesOf)
            .orElse(input.config())
            .withSeedsAndAllowBinary(choice.seeds(), choice.allowBinary());

    // Only a build tells the version of a tool from a folder or a commit, so its users are asked
    // again.
    SortedMap<Release, LockedPackage> kept = new TreeMap<>();
    usable.stream()
        .flatMap(one -> one.held().stream())
        .filter(entry -> !entry.isOrNeedsAnyOf(choice.upgrades()))
        .filter(entry ->
            entry.buildRequirements().stream()
                .map(Release::name)
                .noneMatch(input.installer().nonIndexSources().keySet()::contains))
        .forEach(entry -> kept.put(entry.release(), entry.withRequested(false)));

    List<PackagePlan> lines = new ArrayList<>();
    List<PackagePlan> requested = new ArrayList<>();
    List<PublishedWheelPlan> published = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<LockedPackage> before =
          usable.map(one -> one.entries().get(line)).map(entry -> kept.get(entry.release()));
      if (input.takesPublished(line, plan.request().packages(), plan.python().target())) {
        boolean renewed = choice.upgrades().contains(line.project().orElseThrow());
        published.add(
            new PublishedWheelPlan(
                line,
                renewed ? Optional.empty() : usable.map(one -> one.published().get(line)),
                Optional.of(beside.file())));
      } else {
        Optional<PinSource.Locked> pins =
            before.map(entry -> new PinSource.Locked(beside.file(), old.orElseThrow(), entry));
        List<PackagePlan> plans = pins.isPresent() ? requested : lines;
        plans.add(PackagePlan.of(line, config, pins, input.installer()));
      }
    }
    return new LockPlan(
        plan.withPackages(lines, published, List.of()),
        beside.file(),
        fromSource,
        config,
        requested,
        kept,
        old.filter(lock -> !lock.rules().hasLockTargets() || lock.isFor(plan.python()))
            .map(BuildLock::requirements)
            .orElseGet(TreeMap::new),
        choice.cachePolicy(),
        plan.system()
            .toolchain()
            .filter(shared -> shared.spec().isHermetic() && choice.isUpgrade())
            .map(shared -> new CondaUpgradeScope(choice.upgrades(), choice.bundledLibraries(), shared)));
  }
}
