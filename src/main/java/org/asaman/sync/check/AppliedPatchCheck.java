package org.asaman.sync.check;

import java.util.Optional;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.build.patch.PatchCheckReporter;
import org.asaman.engine.build.patch.PatchCheckReporter.Purpose;
import org.asaman.engine.build.patch.PatchCheckResult;
import org.asaman.formats.config.PatchLocking;
import org.asaman.formats.problem.Problem;
import org.asaman.sync.build.PatchCheckRunner;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncRequest;

/// Checks that each wheel of a sync contains the changes of its patches.
///
/// It skips a wheel that an earlier sync has checked just as strictly and written to the verified
/// requirements file. So a colleague or a deployment does not repeat a build for this check.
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
    // An existing wheel must stay usable without a network or a compiler, especially with
    // `--locked`. So build only for `--fix` or for a security patch.
    boolean mayBuild =
        request.sources().mayBuild()
            && (mayFix || planned.patches().stream().anyMatch(patch -> !patch.fixes().isEmpty()));
    // `asaman sbom` trusts that a wheel in the verified file has the patches that its lock entry
    // requires. So a wheel must not enter that file if its check cannot finish.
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
