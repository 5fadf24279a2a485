package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.UpdateSummary;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelToSdistComparisonResult;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.proof.result.policy.VerificationRunResult;
import org.asaman.proof.result.policy.WheelVerificationVerdict;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;

/// The step of `asaman sync` that stops a suspicious update before its wheel leaves the cache.
public record UpdateStep(WheelBuildService engine, SyncLog log) {
  /// Checks the updates of a plan that has all its wheels.
  ///
  /// @throws StoppedUpdateException if the user must review an update
  public void run(SyncPlan plan) throws InterruptedException {
    SyncRequest request = plan.request();
    if (request.locked()) {
      return;
    }
    PendingUpdates pending = new PendingUpdates(engine.store(), request.input());
    UpdateBaseline baseline = UpdateBaseline.ofLastSync(plan.project()).reverting(pending.read());
    List<PlannedWheel> wheels = baseline.findUpdates(plan);
    if (wheels.isEmpty()) {
      return;
    }
    // Read the settings again, as a first sync has just written `check-updates`.
    Path settingsPath = ProjectDependencyFiles.settingsLookupPath(request.input());
    VerificationConfig settings = UnixFileOwnership.readConfigBeside(settingsPath).verify();
    if (!settings.isEnabled(BooleanVerificationSetting.CHECK_UPDATES)) {
      if (settings.omitsUpdateCheck() && !baseline.releases().isEmpty()) {
        suggestCheckOnce(request);
      }
      return;
    }
    if (request.build().bundle().isPresent()) {
      log.skippedOffline(OnlineCheck.REPOSITORIES);
      return;
    }
    VerificationPolicy policy =
        VerificationPolicy.of(
            Optional.empty(), UnixFileOwnership.readVerifyConfig(settingsPath).verify());
    Map<Release, UpdateCheckResult> results =
        new ProjectUpdateCheck(
                engine,
                engine.newPlanner(plan.project().files(), log),
                plan,
                settings,
                request.sources().mayBuild())
            .run(baseline);
    List<WheelVerificationVerdict> stopped =
        findStopped(wheels, results, policy, pending, plan.project().listed());
    if (!stopped.isEmpty()) {
      throw new StoppedUpdateException(
          policy, new VerificationRunResult(stopped, VerificationScope.NONE));
    }
    pending.replaceWith(results);
    report(results);
  }

  private List<WheelVerificationVerdict> findStopped(
      List<PlannedWheel> wheels,
      Map<Release, UpdateCheckResult> results,
      VerificationPolicy policy,
      PendingUpdates pending,
      VerifiedFileIndex listed) {
    // Judge an update strictly if an earlier sync has stopped it. Otherwise it would pass whenever
    // its code host is down.
    VerificationPolicy strictPolicy =
        VerificationPolicy.of(
            Optional.empty(), policy.config().withFlagIf(BooleanVerificationSetting.STRICT, true));
    List<WheelVerificationVerdict> stopped = new ArrayList<>();
    for (PlannedWheel planned : wheels) {
      Release release = planned.lockedRelease().withoutLocal();
      WheelVerificationVerdict verdict =
          (pending.wasStopped(release) ? strictPolicy : policy)
              .evaluate(toResult(planned.chosenWheel()).withUpdateFrom(results));
      if (verdict.fails()) {
        stopped.add(verdict);
        pending.markStopped(release);
        if (listed.has(planned.chosenWheel())) {
          log.warn(
              release.displayName()
                  + ": an earlier sync has already installed this release, unchecked");
        }
      }
    }
    return stopped;
  }

  /// Returns a result in which the wheel matches its sdist, so that only the update check can fail.
  private static WheelVerificationResult toResult(WheelFile wheel) {
    return WheelVerificationResult.of(
        DistributionFileId.of(wheel.name(), wheel.digest().hash()),
        WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""));
  }

  private void suggestCheckOnce(SyncRequest request) {
    Digest key =
        Digest.ofLines("suggested check-updates", PathCanonicalizer.of(request.input()).toString());
    if (log.isQuiet() || engine.store().findText(key).isPresent()) {
      return;
    }
    engine.store().putValue(key, "shown");
    log.console()
        .note(
            "this sync has not compared your updates with their repositories",
            request
                .layout()
                .rootSettings()
                .orDefaultIfFileMissing()
                .settingsFile()
                .verifyHint(
                    "to stop an update that has code from elsewhere",
                    BooleanVerificationSetting.CHECK_UPDATES.toString(),
                    true));
  }

  private void report(Map<Release, UpdateCheckResult> results) {
    UpdateSummary summary = new UpdateSummary(results);
    summary.formatLines().forEach(line -> log.console().onEvent(new ProgressEvent.Overview(line)));
    summary
        .createWarning()
        .ifPresent(warning -> {
          log.memory().markUncacheable();
          log.warn(warning.withHints(Hint.of("run the sync again when git can reach the host")));
        });
  }
}
