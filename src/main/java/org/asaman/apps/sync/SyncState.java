package org.asaman.apps.sync;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.LockDrift;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// What a sync finds at its start, and its plan.
///
/// @param before asaman's lock, as far as it can be read
record SyncState(
    Planner planner,
    Supplier<ProjectEnvironment> environment,
    Optional<LockTargets> before,
    ListedWheels listed,
    PresentWheels present,
    SyncPlan plan) {

  /// With `--locked` it throws if the settings or a lock would change.
  static SyncState read(SyncRequest asked, BuildService service, Listener listener)
      throws InterruptedException {
    asked.source().requireOwnFiles();
    Planner planner = asked.planner(service, listener);
    Lazy<ProjectEnvironment> environment =
        new Lazy<>(() -> ProjectEnvironment.find(asked, planner.host()));
    SyncPythons pythons = new SyncPythons(asked, planner);
    SyncRequest request;
    List<SyncTarget> targets;
    try {
      request = new SyncChoices(asked, planner, pythons).choose(environment);
      targets = pythons.targets().of(request);
    } catch (AsamanException e) {
      Selection stored = asked.source().stored().selection();
      if (stored.hasNames()) {
        listener.on(
            new Event.Note(
                "you chose "
                    + String.join(" ", stored.options())
                    + " earlier; to change that, name others, or use --group :none: or --extra :none:"));
      }
      throw e;
    }
    InputFiles.Lock lock = planner.files().lockOf(request.input());
    ListedWheels listed = ListedWheels.read(request.verifiedFile(), request.input());
    PresentWheels present = new PresentWheels(request.wheels());
    SyncState state =
        new SyncState(
            planner,
            environment,
            lock.readable(),
            listed,
            present,
            SyncPlan.of(request, targets, lock, listed, present, Map.of()));
    if (request.supply().hasPlaces()) {
      state = state.with(listed.assuming(state.plan.wheels(), request), present);
    }
    state.checkInput();
    state.checkSettings();
    state.checkGenerated();
    return state;
  }

  /// The same with wheels that the plan may take, though they are not in the folder.
  SyncState withOffers(List<SyncedWheel> offers) {
    return with(listed, present.withOffers(offers));
  }

  private SyncState with(ListedWheels hashes, PresentWheels wheels) {
    SyncRequest request = plan.request();
    return new SyncState(
        planner,
        environment,
        before,
        hashes,
        wheels,
        SyncPlan.of(
            request,
            plan.targets(),
            planner.files().lockOf(request.input()),
            hashes,
            wheels,
            Map.of()));
  }

  Indexes indexes() {
    return planner.indexes(
        plan.request().build(), plan.targets().stream().map(SyncTarget::input).toList());
  }

  /// The plan for a new lock, which is not written yet.
  SyncPlan planFor(SyncRequest request, LockTargets renewed) {
    planner.files().stage(renewed, request.build().packages(), request.input());
    SyncTargets targets = new SyncPythons(request, planner).targets();
    SyncPlan next =
        SyncPlan.of(
            request,
            targets.of(request),
            planner.files().lockOf(request.input()),
            listed,
            present,
            Map.of());
    next.targets()
        .forEach(target ->
            target
                .status()
                .orElseThrow()
                .requireUsable(planner.files().lockOf(request.input()).file()));
    return next;
  }

  /// The same plan with the wheels that this run has made.
  SyncPlan with(SyncPlan now, Map<PythonTarget, List<SyncedWheel>> made) {
    return SyncPlan.of(
        now.request(),
        now.targets(),
        planner.files().lockOf(now.request().input()),
        listed,
        present,
        made);
  }

  Ownership owner(SyncPlan now) {
    List<BuildLock> locks =
        Stream.concat(
                before.stream().flatMap(lock -> lock.all().stream()),
                now.targets().stream()
                    .flatMap(target -> target.status().stream())
                    .map(LockStatus::lock))
            .toList();
    return new Ownership(
        now.request(),
        listed,
        locks,
        planner.files().buildable(now.request().input()),
        planner.host().store());
  }

  Optional<InstallTarget> installTarget() {
    return plan.request().install().map(_ -> InstallTarget.of(plan, planner, environment.get()));
  }

  /// The packages of the lock before this run. Earlier versions of asaman left no list of what they
  /// installed.
  Set<ProjectName> formerPackages() {
    return before.stream()
        .flatMap(lock -> lock.all().stream())
        .flatMap(lock -> lock.releases().stream())
        .map(Release::name)
        .collect(Collectors.toSet());
  }

  private void checkInput() {
    SyncRequest request = plan.request();
    LockDrift drift =
        new LockDrift(planner.files().parsed(request.input()), plan.targets().getFirst().markers());
    if (drift.unmet().isEmpty() && drift.unneeded().isEmpty()) {
      return;
    }
    String declared = request.installer() == Installer.PIPENV ? "Pipfile" : "pyproject.toml";
    String what =
        drift.unmet().isEmpty()
            ? "has "
                + Wording.some(drift.unneeded(), 3)
                + ", which "
                + declared
                + " no longer requires"
            : "lacks what " + declared + " requires of " + Wording.some(drift.unmet(), 3);
    String hint = "run " + request.installer().program() + " lock";
    if (request.locked()) {
      throw new AsamanException(
          new Problem.Outdated(
              request.input().toString(), what, List.of(), hint + ", and then asaman sync"));
    }
    planner.listener().on(new Event.Warning(request.input() + " " + what + "; " + hint));
  }

  private void checkSettings() {
    SyncRequest request = plan.request();
    SettingsUpdate update = SettingsUpdate.of(request);
    SyncProject.Basis basis = request.source().basis();
    if (update.edit().isEmpty()) {
      return;
    }
    if (request.locked()
        && (basis == SyncProject.Basis.SETTINGS || basis == SyncProject.Basis.LOST)) {
      throw SyncRequest.wouldChange(
          update.file(),
          Stream.concat(Stream.of("it lacks"), update.edit().lines().stream()).toList());
    }
    if (request.isStated() && !request.locked()) {
      String _ = update.text();
    } else if (before.isPresent()) {
      update.warn(request.lockFile(), planner.listener());
    }
  }

  private void checkGenerated() {
    SyncRequest request = plan.request();
    if (request.source().basis() == SyncProject.Basis.NEW
        && !listed.text().isBlank()
        && !listed.text().contains(InputReader.GENERATED)
        && !request.locked()) {
      throw AsamanException.badFile(
          request.verifiedFile(), "was not written by asaman", "move or delete it");
    }
    plan.wheels().stream()
        .filter(PlannedWheel::isMissing)
        .flatMap(one -> one.wheel().stream().map(SyncedWheel::file))
        .forEach(LfsPointer::refuse);
    if (!request.locked()) {
      return;
    }
    if (!plan.lock().isEmpty()) {
      throw SyncRequest.wouldChange(
          request.lockFile(),
          before.isEmpty()
              ? List.of()
              : plan.lock().stream().map(LockStatus.Difference::text).distinct().toList());
    }
    List<String> unlisted =
        plan.wheels().stream()
            .flatMap(wheel -> wheel.release().stream())
            .filter(release -> !listed.has(release))
            .map(release -> release + " is missing")
            .distinct()
            .toList();
    if (!unlisted.isEmpty()) {
      throw SyncRequest.wouldChange(
          request.verifiedFile(), listed.text().isEmpty() ? List.of() : unlisted);
    }
  }
}
