package org.asaman.sync.describe;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.describe.PendingWork.Kind;
import org.asaman.sync.install.EnvironmentStatus;
import org.asaman.sync.plan.BetterWheelFinder;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.OutdatedInputCheck;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.render.ProductionFile;
import org.asaman.sync.update.BacklogCheck;
import org.asaman.sync.write.PatchedPackageBlocker;
import org.asaman.sync.write.WheelOwnership;
import org.asaman.sync.write.WriteStep;

/// Lists every reason why a plain `asaman sync` has work to do. It asks the steps of the sync
/// themselves, without the network. Whatever else a sync writes needs a check here.
final class PendingWorkFinder {
  private static final int MAX_NAMED = 5;

  private final SyncPlan plan;
  private final SyncProject project;
  private final SyncRequest request;
  private final BuildPlanner planner;
  private final List<PendingWork> work = new ArrayList<>();

  PendingWorkFinder(SyncPlan plan, BuildPlanner planner) {
    this.plan = plan;
    this.project = plan.project();
    this.request = plan.request();
    this.planner = planner;
  }

  List<PendingWork> find(EnvironmentStatus environment) {
    checkLock();
    if (project.committedLock().isEmpty() && project.listed().text().isEmpty()) {
      add(Kind.FIRST_SYNC, request.input(), "has never been synced");
    } else {
      checkSettings();
      checkBuildLock();
      checkWheels();
      checkVerifiedFiles();
      addList(
          Kind.VERIFIED_FILE,
          request.verifiedFile(),
          "lists releases that `--check-all` has stopped:",
          BacklogCheck.listStopped(plan).stream().map(Release::displayName).toList());
    }
    checkEnvironment(environment);
    return List.copyOf(work);
  }

  private void checkLock() {
    try {
      new OutdatedInputCheck(project, planner.listener()).run();
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.Outdated)) {
        throw e;
      }
      work.add(new PendingWork(Kind.LOCK, request.input(), ProblemFormatter.message(e.problem())));
    }
  }

  private void checkSettings() {
    SettingsUpdate.pending(project, request)
        .ifPresent(update -> add(Kind.SETTINGS, update.file(), "lacks settings that a sync saves"));
    new PatchedPackageBlocker(plan, planner, _ -> {})
        .findChangesOffline()
        .forEach(block ->
            add(Kind.SETTINGS, block.file(), "has outdated settings for patched packages"));
  }

  private void checkBuildLock() {
    if (project.needsNewLock()
        || !OwnProjects.findUnpinned(project).isEmpty()
        || GeneratedFiles.checkLockComments(project).isPresent()
        || new BetterWheelFinder(plan, planner, planner.resources().store()).findsAnyInLock()) {
      add(Kind.BUILD_LOCK, request.lockFile(), "is out of date");
    }
  }

  private void checkWheels() {
    addList(
        Kind.WHEELS,
        request.output(),
        "lacks up-to-date wheels of",
        plan.subjects(planned -> planned.isMissing() || planned.needsBuildTag()).stream()
            .map(SecretRedactor::redact)
            .toList());
    addList(
        Kind.WHEELS,
        request.output(),
        "has unused wheels of",
        new WheelOwnership(project, planner.resources())
            .outdated(plan).stream().map(wheel -> wheel.release().toString()).distinct().toList());
  }

  /// The file's text is known only if the project has all its wheels.
  private void checkVerifiedFiles() {
    boolean isOutdated =
        (plan.hasAllWheels() && !project.needsNewLock())
            ? WriteStep.needsRewrite(
                plan, GeneratedFiles.render(plan).verified(), planner.listener())
            : !plan.releases().stream().allMatch(project.listed()::has);
    if (isOutdated) {
      add(Kind.VERIFIED_FILE, request.verifiedFile(), "is out of date");
    }
    ProductionFile.of(plan)
        .filter(file -> plan.hasAllWheels() && !project.needsNewLock() && !file.isCurrent())
        .ifPresent(file -> add(Kind.VERIFIED_FILE, file.path(), "is out of date"));
  }

  private void checkEnvironment(EnvironmentStatus environment) {
    Path folder = environment.folder();
    if (!environment.exists()) {
      add(Kind.ENVIRONMENT, folder, "must be created");
      return;
    }
    long count = environment.packages().stream().filter(row -> row.state().needsSync()).count();
    if (count > 0) {
      add(
          Kind.ENVIRONMENT,
          folder,
          "has " + ProblemFormatter.pluralize(count, "package") + " to install, check or remove");
    }
    if (work.isEmpty() && environment.isGuardOutdated()) {
      add(Kind.ENVIRONMENT, folder, "needs an update of its guard");
    }
    addList(
        Kind.ENVIRONMENT, folder, "has files that belong to no package:", environment.strayFiles());
    environment
        .configProblem()
        .ifPresent(problem ->
            add(
                Kind.ENVIRONMENT,
                folder.resolve(VirtualEnvironment.CONFIG_FILE_NAME),
                problem.summary()));
  }

  /// @param text continues a sentence that starts with the path
  private void add(Kind kind, Path path, String text) {
    work.add(
        new PendingWork(kind, path, Message.of(path + (kind == Kind.WHEELS ? "/ " : " ") + text)));
  }

  private void addList(Kind kind, Path path, String text, List<String> items) {
    if (!items.isEmpty()) {
      add(kind, path, text + " " + ProblemFormatter.abbreviateList(items, MAX_NAMED));
    }
  }
}
