package org.asaman.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.render.GeneratedFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.update.BacklogCheck;
import org.asaman.sync.update.ProjectUpdateCheck;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.OutputFormat;

/// Runs `asaman sync --check-all`, after the sync has written its files and before it installs. It
/// saves each result at once, so that the next run continues where this one has ended.
///
/// @param comments the verified file's check comments
record BacklogStep(
    WheelBuildService engine, SyncLog log, SyncPlan plan, Map<Release, CheckComment> comments) {
  /// Throws if the verified file records a stop, and this sync cannot repeat the check.
  static void requireNoStopUnlessChecked(SyncPlan plan) {
    SyncRequest request = plan.request();
    List<Release> stopped = BacklogCheck.listStopped(plan);
    if (!stopped.isEmpty() && (request.locked() || request.build().bundle().isPresent())) {
      throw AsamanException.outdated(
          request.input(),
          "`asaman sync --check-all` has stopped a locked release",
          stopped.stream().map(Release::displayName).toList(),
          request.syncHint("to see why, run", List.of()));
    }
  }

  /// Checks the releases that have no result.
  ///
  /// @throws SyncStoppedException with every stop and error, after saving the results
  void run() throws InterruptedException {
    SyncRequest request = plan.request();
    VerificationPolicy policy = request.readPolicy();
    BacklogCheck check =
        new BacklogCheck(
            new ProjectUpdateCheck(
                engine,
                engine.newPlanner(plan.project().files(), log),
                plan,
                policy.config(),
                request.sources().mayBuild()),
            policy,
            comments);
    check.run(newComments -> save(GeneratedFiles.render(plan, newComments).verified()));
    VerificationRunResult run = check.result();
    if (!run.passes()) {
      throw new SyncStoppedException(policy, run, SyncStoppedException.Subject.BACKLOG);
    }
    if (!run.evaluatedWheels().isEmpty()) {
      log.memory().markUncacheable();
      log.report(new SyncChange.Checked(run));
    }
  }

  private void save(GeneratedFile verified) {
    OutputFormat.write(verified.path(), verified.text());
    if (!log.writtenFiles().contains(verified.path())) {
      log.wrote(verified.path(), new SyncChange.Listed(verified.path(), Set.of()));
      remindToCommit(verified.path());
    }
  }

  private void remindToCommit(Path file) {
    log.report(new SyncChange.ToCommit(List.of(file), List.of(), List.of(), Optional.empty()));
  }
}
