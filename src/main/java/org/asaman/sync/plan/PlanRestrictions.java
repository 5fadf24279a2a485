package org.asaman.sync.plan;

import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Refuses a plan that `--locked`, `--bundle` or `--no-build` forbids, before any of it is carried
/// out.
public final class PlanRestrictions {
  /// The maximum number of packages that an error message lists.
  public static final int MOST_NAMED = 5;

  private PlanRestrictions() {}

  /// Throws if a wheel is only a Git LFS pointer, or if `--locked` would need to write a file.
  public static void requireAllowed(SyncPlan plan) {
    SyncProject project = plan.project();
    SyncRequest request = plan.request();
    plan.wheels().stream()
        .filter(PlannedWheel::isMissing)
        .flatMap(planned -> planned.wheel().stream())
        .map(WheelFile::file)
        .forEach(GitLfsPointerDetector::rejectPointer);
    if (request.locked()) {
      requireCurrentFiles(plan);
    }
    if (request.build().bundle().isPresent() && !project.outdated().isEmpty()) {
      throw AsamanException.outdated(
          request.lockFile(),
          "the build lock is out of date, and `--bundle` cannot update it",
          project.lockDifferences(),
          Hint.of("on a machine that is online, run `asaman sync` and then `asaman bundle`"));
    }
    if (!request.sources().mayBuild() && !project.outdated().isEmpty()) {
      throw AsamanException.outdated(
          request.lockFile(),
          "the build lock is out of date, and `--no-build` cannot update it",
          project.lockDifferences(),
          Hint.of("run `asaman sync` without `--no-build`, and commit what it changes"));
    }
  }

  /// Throws if the plan alone shows that a sync would rewrite the build lock or the verified file.
  public static void requireCurrentFiles(SyncPlan plan) {
    SyncProject project = plan.project();
    SyncRequest request = plan.request();
    if (!project.outdated().isEmpty()) {
      throw request.wouldChange(
          request.lockFile(),
          project.committedLock().isEmpty() ? List.of() : project.lockDifferences());
    }
    List<String> unlisted =
        plan.wheels().stream()
            .flatMap(planned -> planned.release().stream())
            .filter(release -> !project.listed().has(release))
            .map(release -> release + " is missing")
            .distinct()
            .toList();
    if (!unlisted.isEmpty()) {
      throw request.wouldChange(
          request.verifiedFile(), project.listed().text().isEmpty() ? List.of() : unlisted);
    }
    if (plan.wheels().stream().anyMatch(plan::changesBuildTag)) {
      throw AsamanException.outdated(
          request.verifiedFile(),
          "the listed wheels do not match the `build-tag` setting",
          List.of(),
          request.updateHint());
    }
  }

  /// Throws if these packages need a build, and `--no-build` forbids it.
  ///
  /// @param reasons why the wheelhouses did not supply them
  public static void requireMayBuild(
      SyncPlan plan, List<String> packages, List<String> reasons, Hint... hints) {
    SyncRequest request = plan.request();
    if (!request.sources().mayBuild() && !packages.isEmpty()) {
      List<String> changedWheels = describeChangedWheels(plan, packages);
      List<Hint> allHints = new ArrayList<>(List.of(hints));
      if (!changedWheels.isEmpty()) {
        allHints.add(request.verifyHint("to see how a wheel differs from its source, run"));
      }
      if (request.sources().hasWheelhouse()) {
        allHints.add(Hint.of("run `asaman sync` without `--no-build`"));
        allHints.add(Hint.of("then commit what it changes, and upload the wheels"));
      } else {
        allHints.add(Hint.of("if your team hosts its wheels, pass that URL to `--wheels-from`"));
        allHints.add(Hint.of("to build them here, run `asaman sync` without `--no-build`"));
      }
      Message message =
          Message.of("wheels are missing, and `--no-build` forbids building them")
              .withDetail("missing: " + ProblemFormatter.abbreviateList(packages, MOST_NAMED))
              .withAbbreviatedDetails(changedWheels)
              .withHints(allHints);
      throw new AsamanException(
          new Problem.Outdated(request.output().toString(), message, reasons));
    }
  }

  /// Names the wheels of these packages that exist, but whose hash the verified file lacks.
  private static List<String> describeChangedWheels(SyncPlan plan, List<String> packages) {
    SyncProject project = plan.project();
    return plan.wheels(PlannedWheel.Action.BUILD).stream()
        .filter(planned -> packages.contains(planned.subject()))
        .flatMap(planned -> planned.wheel().stream())
        .filter(wheel -> project.listed().has(wheel.release()) && !project.listed().has(wheel))
        .map(wheel ->
            wheel.file() + " exists, but " + plan.request().verifiedFile() + " lacks its hash")
        .distinct()
        .toList();
  }
}
