package org.asaman.sync.build;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.OwnProject;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;

/// Pins the build tools of the user's own projects. The updated lock stays in memory.
public record OwnToolStep(WheelBuildService engine, BuildPlanner planner) {
  /// Returns the plan with pins for each project that has no current ones.
  SyncPlan run(SyncPlan plan) throws InterruptedException {
    LockUpdateOptions upgrade = plan.request().upgrade();
    return pinAgain(
        plan,
        (project, pins) ->
            isUpgraded(upgrade, pins)
                || !BuildLockStalenessReport.compare(
                        pins, project, plan.request().build().settings())
                    .isEmpty());
  }

  /// Asks a project's backend again, as its settings may have added a requirement.
  public SyncPlan askAgain(SyncPlan plan, OwnProject project) throws InterruptedException {
    return pinAgain(plan, (other, _) -> other.folder().equals(project.folder()));
  }

  private static boolean isUpgraded(LockUpdateOptions upgrade, OwnProjectPins pins) {
    return upgrade.upgradeAll() || upgrade.upgrades().stream().anyMatch(pins.lock()::hasProject);
  }

  private SyncPlan pinAgain(SyncPlan plan, BiPredicate<OwnProject, OwnProjectPins> isOutdated)
      throws InterruptedException {
    SyncProject project = plan.project();
    if (!plan.request().mayPin() || project.needsNewLock()) {
      return plan;
    }
    MultiTargetBuildLock lock = project.currentLock().orElseThrow();
    List<OwnProjectPins> projects = new ArrayList<>();
    for (SyncTarget target : project.targets()) {
      for (OwnProject own : OwnProjects.list(project, target)) {
        Optional<OwnProjectPins> old = lock.findProject(own.path(), target.key());
        if (old.isEmpty()) {
          tryPin(plan, target, own).ifPresent(projects::add);
        } else {
          projects.add(isOutdated.test(own, old.get()) ? pin(plan, target, own, old) : old.get());
        }
      }
    }
    // A partial checkout lacks some projects, so only a new lock drops their pins.
    if (project.newLock().isEmpty() && lock.projects().containsAll(projects)) {
      return plan;
    }
    return plan.with(
        ProjectReader.withLock(
            project,
            new PythonFinder(plan.request(), planner),
            new MultiTargetBuildLock(lock.locks(), projects)));
  }

  /// Pins a project's tools, and only warns if that fails. The sync may not install the project,
  /// and without pins it takes no tool that is newer than the build lock.
  private Optional<OwnProjectPins> tryPin(SyncPlan plan, SyncTarget target, OwnProject project)
      throws InterruptedException {
    ValueOrProblem<OwnProjectPins> pins =
        ValueOrProblem.capture("", _ -> {}, () -> pin(plan, target, project, Optional.empty()));
    pins.problem()
        .ifPresent(problem ->
            planner
                .listener()
                .warn(
                    Message.of(
                            "cannot lock the build dependencies of your project " + project.name())
                        .withCause(ProblemFormatter.message(problem))));
    return pins.value();
  }

  private OwnProjectPins pin(
      SyncPlan plan, SyncTarget target, OwnProject project, Optional<OwnProjectPins> old)
      throws InterruptedException {
    SyncRequest request = plan.request();
    planner.listener().onEvent(new ProgressEvent.Stage("locking the tools of " + project.name()));
    engine.requireSandbox(request.build());
    List<ExcludeNewerCutoff> dates =
        listDates(
            request,
            old.filter(pins -> !isUpgraded(request.upgrade(), pins))
                .flatMap(pins -> pins.entry().cutoff()));
    OwnProjectPins pins =
        engine
            .ownTools(
                BuildStep.planBuilds(planner, plan, target, List.of()),
                request.lockFile(),
                Optional.of(dates.getFirst().instant()),
                request.upgrade().cachePolicy(),
                planner)
            .pin(project, dates);
    return old.filter(same ->
            same.entry().buildRequirements().equals(pins.entry().buildRequirements())
                && BuildLockStalenessReport.compare(same, project, request.build().settings())
                    .isEmpty())
        .orElse(pins);
  }

  /// Returns the dates to try. The tools run without a sandbox, so they have outlived the project's
  /// cooldown, unless only a newer release meets the requirements.
  private static List<ExcludeNewerCutoff> listDates(
      SyncRequest request, Optional<ExcludeNewerCutoff> oldDate) {
    if (request.build().settings().cutoff().isPresent()) {
      return List.of(request.build().settings().cutoff().get());
    }
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Instant today = ExcludeNewerCutoff.today(now).instant();
    Instant cooled = OwnProjects.findCooledDate(request);
    return Stream.concat(
            oldDate.map(ExcludeNewerCutoff::instant).filter(cooled::isAfter).stream(),
            Stream.of(cooled, today, now))
        .distinct()
        .map(date -> new ExcludeNewerCutoff(date, ExcludeNewerCutoff.Reason.TODAY))
        .toList();
  }
}
