package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.asaman.engine.event.Event;
import org.asaman.engine.lock.TargetResult;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.PublishedPlan;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.records.RecordedBuild;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.service.TargetPlan;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;

/// Builds the missing wheels of a plan, for one Python and platform after the other. The new wheels
/// stay in the cache, and no file of the project changes.
public record MissingWheelBuilder(BuildService engine, Planner planner) {
  /// Builds the missing wheels, and checks that each can be imported.
  public BuildResults run(BuildResults before) throws InterruptedException {
    return run(before, (plan, target) -> new TargetPlan.ToCache(plan.finished(target)));
  }

  /// Builds the missing wheels. `destinations` says whether they are cached or verified.
  public BuildResults run(
      BuildResults before, BiFunction<SyncPlan, SyncTarget, TargetPlan.Destination> destinations)
      throws InterruptedException {
    BuildResults results = before;
    for (SyncTarget target : before.plan().project().targets()) {
      // Plan again, as a wheel built for an earlier Python may also fit this one.
      SyncPlan plan = results.plan();
      boolean verifies = plan.request().verifies();
      Map<Release, PackagePlan> packages = new LinkedHashMap<>();
      List<PublishedPlan> published = new ArrayList<>();
      for (PlannedWheel planned : plan.wheels(target)) {
        if (planned.action() == PlannedWheel.Action.BUILD && !results.hasFailed(planned.line())) {
          packages.putIfAbsent(planned.lockedRelease(), planned.toBuild(verifies));
        } else if (planned.action() == PlannedWheel.Action.DOWNLOAD
            && !results.hasFailed(planned.line())
            && !verifies) {
          published.add(planned.toDownload());
        }
      }
      if (!packages.isEmpty() || !published.isEmpty()) {
        planner.listener().on(new Event.Stage("building for Python " + target.key()));
        BuildPlan wheels =
            planner.toSync(
                request(plan, target),
                target.input(),
                target.lock(),
                List.copyOf(packages.values()),
                published);
        if (!verifies) {
          checkPython(plan, target.lock(), wheels.python());
        }
        TargetResult result =
            engine.build(
                new TargetPlan(wheels, Optional.empty(), destinations.apply(plan, target)),
                planner);
        results = results.with(target.key(), result.outcomes(), engine.store());
      }
    }
    return results;
  }

  /// Chooses the Python to build with. If asaman's lock does not pin one to download, `verify
  /// wheels` uses the installed Python that is closest to the original.
  private BuildRequest request(SyncPlan plan, SyncTarget target) {
    SyncRequest request = plan.request();
    if (!request.verifies() || request.kind().hermetic()) {
      return new PythonFinder(request, planner).buildRequest(List.of(target.python()));
    }
    PythonName locked = target.lock().interpreter().name();
    String recorded =
        plan.files().stream()
            .flatMap(wheel -> wheel.record().stream())
            .map(record -> record.inputs().python().version())
            .findFirst()
            .orElse(locked.version());
    return request
        .build()
        .withPython(
            RecordedBuild.nearest(planner.pythonsToVerify(request.build()), locked, recorded)
                .executable());
  }

  private void checkPython(SyncPlan plan, BuildLock lock, Interpreter python) {
    PinFile file = planner.files().lockOf(plan.request().input()).file();
    if (!lock.isFor(python)) {
      throw AsamanException.staleLock(
          file,
          "it is for " + lock.interpreter() + ", and this is " + LockedInterpreter.of(python));
    }
    lock.otherPython(python).ifPresent(text -> planner.listener().warn(file.path() + " " + text));
  }
}
