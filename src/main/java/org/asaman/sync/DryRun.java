package org.asaman.sync;

import java.util.List;
import java.util.Optional;
import org.asaman.build.lock.file.BuildLockDiff;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.build.CrateUpgradeStep;
import org.asaman.sync.build.DryRunNotes;
import org.asaman.sync.build.FetchStep;
import org.asaman.sync.build.LockUpdater;
import org.asaman.sync.install.InstallTarget;
import org.asaman.sync.install.WheelsToInstall;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.write.WriteStep;

/// The result of `asaman sync --dry-run`, which writes nothing into the project.
///
/// @param notes the notes about packages that take long to compile
/// @param failure the error about packages that the sync could not build
public record DryRun(SyncPreview preview, List<Message> notes, Optional<AsamanException> failure) {
  /// Plans a sync, and examines the builds that it would run. Throws the errors of a real sync that
  /// can be found without building a package.
  ///
  /// @param command the command line, for hints that add an option to it
  public static DryRun of(
      SyncRequest options,
      List<String> command,
      WheelBuildService engine,
      ProgressListener progress)
      throws InterruptedException {
    ProgressListener listener = ProgressListener.withoutRepeats(progress);
    SyncPlan plan = Sync.plan(options, engine, listener);
    BuildPlanner planner = engine.newPlanner(plan.project().files(), listener);
    List<CratePatch> patches = new CrateUpgradeStep(engine, listener).run(plan);
    Optional<InstallTarget> target = InstallTarget.of(plan, engine, listener);
    Optional<BuildLockDiff> upgrade = Optional.empty();
    if (options.upgrade().isUpgrade()) {
      plan = new LockUpdater(engine, planner).preview(new FetchStep(plan, planner).run());
      upgrade = Optional.of(plan.lockChanges());
    }
    SyncPreview preview = SyncPreview.of(plan, upgrade, patches, target, engine, listener);
    if (plan.project().needsNewLock() || !preview.build().isEmpty()) {
      BuildPreconditions.requireAll(plan, planner);
    }
    preview
        .settings()
        .ifPresent(change -> {
          String _ = SettingsUpdate.edited(change.settings(), change.edits());
        });
    List<PlannedWheel> builds =
        plan.wheels(PlannedWheel.Action.BUILD).stream()
            .filter(planned -> preview.build().contains(planned.subject()))
            .toList();
    DryRunNotes.Result messages = new DryRunNotes(plan, planner, command).of(builds);
    if (target.isPresent()) {
      target.get().requireNoConflict(plan);
    }
    WriteStep.requireFreeNames(plan, engine);
    if (!plan.project().needsNewLock() && plan.hasAllWheels()) {
      WriteStep.requireWritable(plan, engine);
      if (target.isPresent()) {
        WheelsToInstall _ = target.get().selectWheels(plan);
      }
    }
    return new DryRun(preview, messages.notes(), messages.failure());
  }
}
