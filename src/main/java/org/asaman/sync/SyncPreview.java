package org.asaman.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLockDiff;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.service.WheelBuildService;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.install.EnvironmentPreview;
import org.asaman.sync.install.InstallTarget;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.log.ReleaseChanges;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.render.ProductionFile;
import org.asaman.sync.write.PatchedPackageBlocker;
import org.asaman.sync.write.ProductionFileUpdate;
import org.asaman.sync.write.WheelOwnership;
import org.asaman.sync.write.WriteStep;

/// What `asaman sync` would do, as `--dry-run` prints it.
///
/// @param lock why the build lock would be updated
/// @param upgrade the pins that `--upgrade` would change
/// @param tag the wheels that would only get an automatic build tag
/// @param fetch the already built wheels that it would download from `--wheels-from`
/// @param releases how the planned releases differ from those in the verified file
///   (`verified-*.txt`)
/// @param verifiedFile the path of that file, or else of the [ProductionFile]; empty if the sync
///   would certainly rewrite neither
/// @param environment where the wheels would be installed
public record SyncPreview(
    List<CratePatch> patches,
    Optional<SyncChange.Chosen> settings,
    List<SyncChange.Blocked> blocks,
    Path lockFile,
    List<BuildLockStalenessReport.Difference> lock,
    Optional<BuildLockDiff> upgrade,
    List<String> keep,
    List<String> tag,
    List<String> published,
    List<String> fetch,
    List<String> build,
    List<Path> remove,
    ReleaseChanges releases,
    Optional<Path> verifiedFile,
    Optional<EnvironmentPreview> environment) {

  static SyncPreview of(
      SyncPlan plan,
      Optional<BuildLockDiff> upgrade,
      List<CratePatch> patches,
      Optional<InstallTarget> target,
      WheelBuildService engine,
      ProgressListener listener) {
    SyncProject project = plan.project();
    SyncRequest request = plan.request();
    List<String> tag = plan.subjects(PlannedWheel::needsBuildTag);
    boolean rewrites =
        (plan.hasAllWheels() && tag.isEmpty())
            ? WriteStep.needsRewrite(plan, GeneratedFiles.render(plan).verified(), listener)
            : (!request.locked()
                && (!project.outdated().isEmpty()
                    || upgrade.isPresent()
                    || !tag.isEmpty()
                    || project.listed().text().isEmpty()));
    List<String> fetch =
        plan.subjects(planned ->
            planned.action() == PlannedWheel.Action.BUILD
                && request.sources().hasWheelhouse()
                && !plan.fetchable(planned).isEmpty());
    List<String> patched = patches.stream().map(patch -> patch.release().toString()).toList();
    List<String> build =
        Stream.concat(
                plan.subjects(PlannedWheel.Action.BUILD).stream()
                    .filter(name -> !fetch.contains(name)),
                patched.stream())
            .distinct()
            .sorted()
            .toList();
    PlanRestrictions.requireMayBuild(plan, build, List.of());
    return new SyncPreview(
        patches,
        SettingsUpdate.pending(project, request)
            .map(update -> new SyncChange.Chosen(update.file(), update.edits())),
        new PatchedPackageBlocker(plan, engine.newPlanner(project.files(), listener), listener)
            .findChanges(),
        request.lockFile(),
        Stream.concat(project.outdated().stream(), OwnProjects.findUnpinned(project).stream())
            .toList(),
        upgrade,
        plan.subjects(PlannedWheel.Action.KEEP).stream()
            .filter(name -> !tag.contains(name) && !patched.contains(name))
            .toList(),
        tag,
        plan.subjects(PlannedWheel.Action.DOWNLOAD),
        fetch,
        build,
        new WheelOwnership(project, engine.resources())
            .outdated(plan).stream().map(WheelFile::file).toList(),
        ReleaseChanges.between(project.listed().hashes().keySet(), plan.releases()),
        Optional.of(request.verifiedFile())
            .filter(_ -> rewrites || !patches.isEmpty())
            .or(() ->
                ProductionFile.of(plan)
                    .filter(
                        file -> plan.hasAllWheels() && new ProductionFileUpdate(file).isNeeded())
                    .map(ProductionFile::path)),
        target.map(InstallTarget::preview));
  }
}
