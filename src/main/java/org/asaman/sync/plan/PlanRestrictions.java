package org.asaman.sync.plan;

import java.util.List;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Refuses a plan that `--locked` or `--no-build` forbids, before any of it is carried out.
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
    if (!request.sources().mayBuild() && !project.outdated().isEmpty()) {
      throw AsamanException.outdated(
          request.lockFile(),
          "is not up to date, and locking starts builds",
          project.lockDifferences(),
          Hint.of("run asaman sync without --no-build, and commit what it changes"));
    }
  }

  /// Throws if the plan alone shows that a sync would rewrite asaman's lock or the verified file.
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
          "does not follow the setting build-tag",
          List.of(),
          request.updateHint());
    }
  }

  /// Throws if these packages need a build, and `--no-build` forbids it.
  ///
  /// @param reasons why the wheelhouses did not supply them
  public static void requireMayBuild(
      SyncRequest request, List<String> packages, List<String> reasons) {
    if (!request.sources().mayBuild() && !packages.isEmpty()) {
      throw AsamanException.outdated(
          request.output(),
          "lacks "
              + ProblemFormatter.abbreviateList(packages, MOST_NAMED)
              + ", and --no-build builds nothing",
          reasons,
          request.sources().hasWheelhouse()
              ? Hint.of(
                  "run asaman sync without --no-build, commit what it changes, and upload the wheels")
              : Hint.of("name your wheelhouse with --wheels-from"));
    }
  }
}
