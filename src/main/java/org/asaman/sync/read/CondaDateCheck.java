package org.asaman.sync.read;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Finds the build lock entries whose conda packages are newer than `exclude-newer`, as after the
/// user has moved that date back. The lock stores no upload dates for conda packages, so this asks
/// the conda channel. It runs only in a sync that is allowed to update the lock.
public record CondaDateCheck(SyncProject project, BuildPlanner planner) {
  /// Returns a copy of the project in which the entries with too new conda packages are marked as
  /// outdated.
  public SyncProject run() {
    SyncRequest request = project.request();
    if (!request.kind().hermetic()
        || request.locked()
        || !request.sources().mayBuild()
        || request.build().bundle().isPresent()
        || !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return project;
    }
    try {
      return withOutdatedEntries();
    } catch (AsamanException e) {
      Message warning =
          Message.of("cannot check the locked conda-forge packages against `exclude-newer`")
              .withCause(ProblemFormatter.message(e.problem()).withoutHints())
              .withHints(request.verifyHint("to check them later, run"));
      planner.listener().warn(warning);
      return project;
    }
  }

  private SyncProject withOutdatedEntries() {
    BuildRequest build = project.request().build();
    Set<BuildLockStalenessReport.Difference> outdated = new LinkedHashSet<>(project.outdated());
    List<SyncTarget> targets = new ArrayList<>();
    for (SyncTarget target : project.targets()) {
      Optional<BuildLockStalenessReport> status =
          target.status().map(report -> planner.checkCondaDates(report, target.input(), build));
      status.ifPresent(report -> outdated.addAll(report.differences()));
      targets.add(new SyncTarget(target.python(), target.input(), target.markers(), status));
    }
    return new SyncProject(
        project.request(),
        project.files(),
        targets,
        project.committedLock(),
        project.newLock(),
        List.copyOf(outdated),
        project.listed(),
        project.wheels());
  }
}
