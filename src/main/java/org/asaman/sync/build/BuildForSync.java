package org.asaman.sync.build;

import java.util.Optional;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.SingleTargetBuildPlan;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.write.SettingsWriter;

/// The builds of a sync: they need the Python of the build lock, and each wheel gets the load test.
///
/// @param announcer empty when a build is repeated with other settings
record BuildForSync(
    BuildPlanner planner, SyncLog log, Optional<BuildAnnouncer> announcer, boolean isStrict)
    implements BuildPurpose {
  BuildForSync(BuildPlanner planner, SyncLog log, Optional<BuildAnnouncer> announcer) {
    this(planner, log, announcer, /* isStrict= */ false);
  }

  @Override
  public void beforeDownloads() throws InterruptedException {
    if (announcer.isPresent()) {
      announcer.get().announce();
    }
  }

  @Override
  public void beforeBuilds(SyncProject project, SyncRequest request) {
    SettingsWriter.savePending(project, request, log);
  }

  @Override
  public boolean needs(PlannedWheel planned) {
    return planned.isMissing();
  }

  @Override
  public BuildRequest request(SyncPlan plan, SyncTarget target) {
    return BuildStep.buildRequest(planner, plan, target);
  }

  @Override
  public SingleTargetBuildPlan.Destination destination(
      SyncPlan plan, SyncTarget target, PythonInterpreter python) {
    BuildLock lock = target.lock();
    PinnedBuildInputsFile file = planner.inputFiles().lockOf(plan.request().input()).file();
    if (!lock.isFor(python)) {
      throw AsamanException.staleLock(
          file,
          "it is for " + lock.interpreter() + ", but this is " + LockedInterpreter.of(python));
    }
    lock.pythonMismatchWarning(file.path(), python).ifPresent(log::warn);
    return new SingleTargetBuildPlan.ToCache(plan.finished(target));
  }
}
