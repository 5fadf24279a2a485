package org.asaman.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.event.Listener;
import org.asaman.engine.service.BuildService;
import org.asaman.sync.install.InstallTarget;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.write.WheelOwnership;
import org.asaman.sync.write.WriteStep;

/// What `asaman sync` would do, as `--dry-run` prints it.
///
/// @param lock why the lock would be renewed
/// @param fetch the already built wheels that it would download from `--wheels-from`
/// @param verifiedFile present if it would be written, or may be once the wheels are there
/// @param environment where the wheels would be installed
public record SyncPreview(
    Optional<SyncChange.Chosen> settings,
    Path lockFile,
    List<String> lock,
    List<String> keep,
    List<String> published,
    List<String> fetch,
    List<String> build,
    List<Path> remove,
    Optional<Path> verifiedFile,
    Optional<Path> environment) {

  public static SyncPreview of(SyncRequest options, BuildService engine, Listener progress)
      throws InterruptedException {
    Listener listener = BuildService.once(progress);
    SyncPlan plan = Sync.plan(options, engine, listener);
    SyncProject project = plan.project();
    SyncRequest request = plan.request();
    boolean rewrites =
        plan.hasAllWheels()
            ? WriteStep.needsRewrite(plan, GeneratedFiles.render(plan).verified(), listener)
            : !request.locked()
                && (!project.outdated().isEmpty() || project.listed().text().isEmpty());
    List<String> fetch =
        plan.wheels(PlannedWheel.Action.BUILD).stream()
            .filter(
                planned -> request.sources().hasWheelhouse() && !plan.fetchable(planned).isEmpty())
            .map(PlannedWheel::subject)
            .distinct()
            .sorted()
            .toList();
    List<String> build =
        plan.subjects(PlannedWheel.Action.BUILD).stream()
            .filter(name -> !fetch.contains(name))
            .toList();
    PlanRestrictions.requireMayBuild(request, build, List.of());
    return new SyncPreview(
        SettingsUpdate.pending(project, request)
            .map(update -> new SyncChange.Chosen(update.file(), update.edits())),
        request.lockFile(),
        request.upgrade().isUpgrade()
            ? List.of("--upgrade may change pins, and then their wheels are built again")
            : project.lockDifferences(),
        plan.subjects(PlannedWheel.Action.KEEP),
        plan.subjects(PlannedWheel.Action.DOWNLOAD),
        fetch,
        build,
        new WheelOwnership(project, engine.store())
            .outdated(plan).stream().map(WheelFile::file).toList(),
        Optional.of(request.verifiedFile()).filter(_ -> rewrites),
        InstallTarget.of(plan, engine, listener).map(target -> target.environment().folder()));
  }
}
