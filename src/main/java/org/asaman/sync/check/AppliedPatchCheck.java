package org.asaman.sync.check;

import java.util.Optional;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.build.steps.patch.PatchCheckReporter;
import org.asaman.build.steps.patch.PatchCheckReporter.Purpose;
import org.asaman.build.steps.patch.PatchCheckResult;
import org.asaman.formats.config.PatchLocking;
import org.asaman.formats.problem.Problem;
import org.asaman.sync.build.PatchCheckRunner;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncRequest;

/// Checks that each wheel of a sync contains the changes of its patches.
///
/// Skips a wheel that an earlier sync has added to the verified file (`verified-*.txt`), unless
/// this run checks more strictly than that sync did. The check can require a build, which
/// colleagues and deployments should not have to repeat.
record AppliedPatchCheck(PlannedWheelChecker checker) implements WheelCheck<PlannedWheel> {
  @Override
  public Optional<Problem> check(PlannedWheel planned) throws InterruptedException {
    if (checker.plan().project().needsNewLock()
        || planned.action() != PlannedWheel.Action.KEEP
        || planned.patches().isEmpty()
        || checker.results().hasFailed(planned.line())) {
      return Optional.empty();
    }
    PatchCheckRunner runner =
        new PatchCheckRunner(checker.engine(), checker.planner(), checker.plan());
    SyncRequest request = runner.plan().request();
    boolean mayFix =
        request.mode() == SyncRequest.Mode.FIX
            || (request.fixesBuilds() && !planned.config().readsPatchesLeniently());
    Purpose purpose = mayFix ? Purpose.FIX : Purpose.BUILD;
    if (runner.isListed(planned)
        && planned.patches().stream()
            .allMatch(patch -> patch.isCheckedByLock() && !(mayFix && patch.fixes().isEmpty()))) {
      return Optional.empty();
    }
    PatchCheckReporter reporter = runner.reporter(planned);
    if (planned.chosenWheel().isNewlyBuilt()) {
      return reporter.report(runner.run(planned, /* mayBuild= */ true), purpose);
    }
    // For an existing wheel, run a build only with `--fix` or for a security patch. Otherwise the
    // sync must work without a network or a compiler, especially with `--locked`.
    boolean mayBuild =
        request.sources().mayBuild()
            && (mayFix || planned.patches().stream().anyMatch(patch -> !patch.fixes().isEmpty()));
    // If the build lock requires a patch, the check must succeed before the wheel is added to the
    // verified file. `asaman sbom` assumes that every wheel in that file has its required patches.
    if (!request.locked()
        && !runner.isListed(planned)
        && hasPatch(planned, PatchLocking.REQUIRED)) {
      return reporter.report(runner.run(planned, mayBuild), purpose);
    }
    Optional<PatchCheckResult> result =
        request.locked() ? runner.findCached(planned) : runner.run(planned, mayBuild).value();
    if (result.isEmpty()
        && (!request.locked()
            || (planned.hasUncheckedFixes() && !hasPatch(planned, PatchLocking.WEAKLY_CHECKED)))) {
      reporter.noteUnchecked(request.output());
    }
    return result.flatMap(findings -> reporter.report(findings, purpose));
  }

  private static boolean hasPatch(PlannedWheel planned, PatchLocking locking) {
    return planned.patches().stream().anyMatch(patch -> patch.locking() == locking);
  }
}
