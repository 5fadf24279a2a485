package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.run.NotBuilt;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Gets the lock and the wheels that are missing, into memory and the cache. Of the project's
/// files, it changes only the choices in the settings.
final class BuildStep {
  private final BuildService service;
  private final SyncState state;
  private final Set<ProjectName> skipped;
  private final SyncLog log;

  private final Map<PythonTarget, List<SyncedWheel>> made = new HashMap<>();

  private final List<Outcome> outcomes = new ArrayList<>();
  private final Map<ProjectName, Platform> failedOn = new HashMap<>();

  /// @param skipped the packages that have failed before
  BuildStep(BuildService service, SyncState state, Set<ProjectName> skipped, SyncLog log) {
    this.service = service;
    this.state = state;
    this.skipped = skipped;
    this.log = log;
  }

  /// What the step gave.
  ///
  /// @param plan lacks no wheel, unless a package failed or was skipped
  /// @param lock the new one, if one was needed and is whole
  /// @param failedOn the first platform on which each package failed
  record Result(
      SyncState state,
      SyncPlan plan,
      Optional<LockTargets> lock,
      List<Outcome> outcomes,
      Map<ProjectName, Platform> failedOn) {
    List<Outcome.Failed> failures() {
      return Outcome.failures(outcomes);
    }
  }

  Result run() throws InterruptedException {
    SyncPlan plan = state.plan();
    SyncRequest request = plan.request();
    Optional<LockTargets> lock = Optional.empty();
    if (plan.lock().isEmpty() && !request.choice().isUpgrade()) {
      state.planner().warnOfUnusedSettings(request.build(), state.before().orElseThrow());
      SettingsUpdate.keep(request, log);
    } else {
      LockStep.Pass pass = new LockStep(service, state, skipped, log).run();
      lock = pass.lock();
      if (lock.isEmpty()) {
        pass.outcomes().forEach(this::add);
        return new Result(state, plan, lock, outcomes, failedOn);
      }
      plan = state.planFor(pass.request(), lock.get());
      state.planner().warnOfUnusedNames(request.build(), request.choice(), lock.get());
      for (SyncTarget target : plan.targets()) {
        take(plan, target, pass.outcomes().getOrDefault(target.key(), List.of()));
      }
    }
    for (SyncTarget target : plan.targets()) {
      // Only now is it known which wheels of earlier targets fit this one too.
      build(state.with(plan, made), target);
    }
    return new Result(state, state.with(plan, made), lock, outcomes, failedOn);
  }

  private void add(PythonTarget target, List<Outcome> fresh) {
    outcomes.addAll(fresh);
    Outcome.failures(fresh).stream()
        .flatMap(failed -> failed.project().stream())
        .forEach(name -> failedOn.putIfAbsent(name, target.platform()));
  }

  private void build(SyncPlan plan, SyncTarget target) throws InterruptedException {
    List<PlannedWheel> own = plan.of(target);
    Map<Release, Path> given = new TreeMap<>();
    own.stream()
        .filter(one -> !one.isMissing())
        .forEach(one -> given.put(one.release().orElseThrow(), one.wheel().orElseThrow().file()));
    NotBuilt leftOut = new NotBuilt(given, skipped).after(outcomes);
    if (!own.stream().allMatch(one -> leftOut.has(one.release().orElseThrow()))) {
      log.on(new Event.Stage("building for Python " + target.key()));
      BuildRequest build =
          new SyncPythons(plan.request(), state.planner()).request(List.of(target.python()));
      take(plan, target, service.runWithout(state.planner(), build, leftOut));
    }
  }

  private void take(SyncPlan plan, SyncTarget target, List<Outcome> fresh) {
    List<SyncedWheel> wheels = made.computeIfAbsent(target.key(), _ -> new ArrayList<>());
    add(target.key(), fresh);
    for (Outcome outcome : fresh) {
      switch (outcome) {
        case Outcome.Failed _ -> {}
        case Outcome.Published wheel ->
            wheels.add(
                new SyncedWheel(
                    wheel.file(), wheel.digest(), Optional.empty(), SyncedWheel.How.DOWNLOADED));
        case Outcome.Wheel built -> {
          SyncedWheel wheel =
              new SyncedWheel(
                  built.file(),
                  built.digest(),
                  Optional.of(BuildRecord.read(WheelFolder.record(built.file()))),
                  built.cached() && !log.wasBuilt(built.subject())
                      ? SyncedWheel.How.CACHED
                      : SyncedWheel.How.BUILT);
          Release release =
              new Release(ProjectName.of(built.name()), Version.parse(built.version()));
          if (isUnexplained(wheel, release, plan, target)) {
            outcomes.add(
                new Outcome.Failed(
                    built.subject(),
                    Optional.of(release.name()),
                    otherHash(wheel, plan.request()),
                    built.time(),
                    Optional.empty()));
          }
          wheels.add(wheel);
        }
      }
    }
  }

  /// Whether the verified file lists another hash for the same inputs. That file says so, or the
  /// record of the listed wheel. Without either, only new pins explain a new hash.
  private boolean isUnexplained(
      SyncedWheel wheel, Release release, SyncPlan plan, SyncTarget target) {
    ListedWheels listed = state.listed();
    if (listed.has(wheel)
        || !listed.has(wheel.name().release())
        || plan.of(target).stream()
            .anyMatch(one -> one.release().equals(Optional.of(release)) && one.usesOwnTool())) {
      return false;
    }
    List<String> known =
        Stream.concat(
                listed.inputsOf(wheel).stream(),
                state
                    .present()
                    .of(wheel.name().release())
                    .filter(listed::has)
                    .flatMap(old -> old.inputs().stream()))
            .toList();
    return known.isEmpty()
        ? state
            .before()
            .flatMap(lock -> lock.find(target.key()))
            .filter(old -> old.pinsAlike(release, target.lock()))
            .isPresent()
        : known.contains(wheel.inputs().orElseThrow());
  }

  private static Problem otherHash(SyncedWheel wheel, SyncRequest request) {
    return new Problem.BadWheel(
        wheel.name().fileName(),
        "",
        "has the hash %s here, and %s lists another for the same inputs; see who changed that file, or look for the cause with asaman stress %s; to take this wheel, delete the lines of %s there"
            .formatted(wheel.hash(), request.verifiedFile(), request.input(), wheel.name().name()));
  }
}
