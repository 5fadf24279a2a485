package org.asaman.sync;

import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.sync.install.WheelsToInstall;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;

/// Checks that this machine has what a sync needs to lock or build packages.
final class BuildPreconditions {
  private BuildPreconditions() {}

  /// Throws if the project uses hermetic builds and this system cannot run them.
  static void requireBuildHost(SyncRequest request) {
    if (request.kind().hermetic() && !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      throw AsamanException.usage(
          Message.of(
              LinuxTargetPlatform.UNSUPPORTED_HOST_MESSAGE,
              WheelsToInstall.installPublishedHint(request.installer()),
              LinuxTargetPlatform.BUILD_IN_CI_HINT));
    }
  }

  /// Runs [#requireBuildHost] and the checks that precede any build, such as for a working sandbox.
  static void requireAll(SyncPlan plan, BuildPlanner planner) {
    SyncRequest request = plan.request();
    requireBuildHost(request);
    BuildRequest build =
        new PythonFinder(request, planner)
            .buildRequest(plan.project().targets().stream().map(SyncTarget::python).toList());
    if (request.kind().hermetic()) {
      planner.requireHermeticLockable(build, request.upgrade());
    } else {
      planner.systemFactory().requireSandbox(build);
    }
  }
}
