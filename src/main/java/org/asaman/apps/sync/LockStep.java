package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.lock.LockRun;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.run.NotBuilt;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// Renews asaman's lock in memory. The same pass builds the wheels that are missing.
///
/// @param skipped the packages that are only pinned, as they have failed before
record LockStep(BuildService service, SyncState state, Set<ProjectName> skipped, SyncLog log) {
  /// What the pass gave.
  ///
  /// @param request has the full version of each Python that needs it
  /// @param lock empty if a package could not be pinned
  record Pass(
      SyncRequest request, Optional<LockTargets> lock, Map<PythonTarget, List<Outcome>> outcomes) {}

  Pass run() throws InterruptedException {
    SyncRequest request = state.plan().request();
    Planner planner = state.planner();
    nameSelection(request, state.plan().targets().getFirst().input());
    SyncPythons pythons = new SyncPythons(request, planner);
    log.on(new Event.Stage("getting Python"));
    List<LockPlan> plans =
        planner.toLock(
            pythons.request(state.plan().targets().stream().map(SyncTarget::python).toList()),
            request.choice());
    SyncRequest exact =
        request.with(
            pythons
                .targets()
                .exact(
                    request,
                    plans.stream()
                        .map(plan -> LockedInterpreter.of(plan.unlocked().python()))
                        .toList()));
    SettingsUpdate.keep(exact, log);
    List<BuildLock> targets = new ArrayList<>();
    Map<PythonTarget, List<Outcome>> outcomes = new LinkedHashMap<>();
    for (LockPlan plan : plans) {
      LockedInterpreter python = LockedInterpreter.of(plan.unlocked().python());
      log.on(new Event.Stage("building for Python " + python.target()));
      // With tools from source, each build waits for a chain that only the whole lock describes.
      Optional<NotBuilt> leftOut =
          plan.fromSource()
              ? Optional.empty()
              : Optional.of(
                  leftOut(python, outcomes.values().stream().flatMap(List::stream).toList()));
      LockRun.Result result = service.lock(plan, request.choice(), leftOut, planner.listener());
      result.lock().ifPresent(targets::add);
      outcomes.put(python.target(), result.outcomes());
    }
    return new Pass(
        exact,
        targets.size() == plans.size() ? Optional.of(new LockTargets(targets)) : Optional.empty(),
        outcomes);
  }

  /// Only the new lock shows whether a listed wheel can stay. So that is not built yet, unless the
  /// old lock rules it out.
  ///
  /// @param earlier what the targets before this one gave
  private NotBuilt leftOut(LockedInterpreter python, List<Outcome> earlier) {
    Set<Path> outdated =
        state.plan().wheels().stream()
            .filter(one -> one.isMissing() && one.target().key().equals(python.target()))
            .flatMap(one -> one.wheel().stream())
            .map(SyncedWheel::file)
            .collect(Collectors.toSet());
    Map<Release, Path> given = new HashMap<>();
    Stream.concat(
            Stream.concat(state.present().all().stream(), state.present().offers().stream())
                .filter(state.listed()::has)
                .map(SyncedWheel::file)
                .filter(file -> !outdated.contains(file)),
            earlier.stream().flatMap(outcome -> outcome.placed().stream()))
        .forEach(file -> {
          WheelName name = WheelName.parse(String.valueOf(file.getFileName()));
          if (python.installs(name)) {
            given.put(name.release(), file);
          }
        });
    return new NotBuilt(given, skipped).after(earlier);
  }

  private void nameSelection(SyncRequest request, RequirementsInput input) {
    PackageChoice recorded =
        state.planner().files().lockOf(request.input()).summary().get().recorded();
    boolean sameSelection = recorded.selection().equals(request.build().packages().selection());
    if (request.source().basis() != SyncProject.Basis.SETTINGS
        && !recorded.synced()
        && sameSelection
        && recorded.selection().options().isEmpty()) {
      requireKnownSelection(request, input);
    }
    if (!recorded.synced() || !sameSelection) {
      input
          .omissions()
          .groupsAndExtras(request.input())
          .forEach(text -> log.on(new Event.Note(text)));
    }
  }

  /// Earlier versions of asaman did not record their groups and extras.
  private void requireKnownSelection(SyncRequest request, RequirementsInput input) {
    List<String> unexplained =
        state.before().stream()
            .flatMap(lock -> lock.all().stream())
            .flatMap(lock -> lock.releases().stream())
            .distinct()
            .filter(input.omissions()::has)
            .map(Release::subject)
            .toList();
    if (!unexplained.isEmpty()) {
      throw AsamanException.badFile(
          request.lockFile(),
          "pins " + Wording.some(unexplained, 3) + " for a group or an extra that it does not name",
          "name it once with --group or --extra, or drop these pins with asaman lock "
              + request.input());
    }
  }
}
