package org.asaman.sync.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.host.event.ProgressEvent;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.verifiedfile.CheckComment;

/// Runs the update check on a project's backlog: the releases whose [CheckComment] has no result,
/// such as those that the first sync trusted. It postpones no check, so a code host that is down is
/// an error.
public final class BacklogCheck {
  private static final int RELEASES_PER_PROGRESS_LINE = 10;

  private final ProjectUpdateCheck check;
  private final VerificationPolicy policy;
  private final UpdateBaseline baseline;
  private final Map<Release, List<PlannedWheel>> backlog;
  private final Map<Release, CheckComment> comments;
  private final Map<Release, List<WheelVerificationVerdict>> verdicts = new TreeMap<>();

  /// Finds the backlog.
  ///
  /// @param comments the check comments in the verified file
  public BacklogCheck(
      ProjectUpdateCheck check, VerificationPolicy policy, Map<Release, CheckComment> comments) {
    this.check = check;
    this.policy = policy;
    this.comments = new HashMap<>(comments);
    this.baseline = UpdateBaseline.ofWorkingTree(check.plan(), check.engine().store());
    this.backlog = UpdateBaseline.groupByRelease(check.plan());
    comments.values().stream()
        .filter(CheckComment::hasResult)
        .map(CheckComment::release)
        .forEach(backlog::remove);
  }

  /// Returns the locked releases whose check comment says that `--check-all` has stopped them.
  public static List<Release> listStopped(SyncPlan plan) {
    return plan.wheels().stream()
        .flatMap(planned -> planned.expectedRelease().stream())
        .map(Release::withoutLocal)
        .distinct()
        .filter(release ->
            plan.request().writesCheckComments() && plan.project().listed().isStopped(release))
        .toList();
  }

  /// Checks the backlog. A release whose check ends in an error keeps its old comment.
  ///
  /// @param saver receives all check comments of the project each time that one has changed
  public void run(Consumer<Map<Release, CheckComment>> saver) throws InterruptedException {
    if (backlog.isEmpty()) {
      check.planner().listener().note("no release is left to compare with its commit");
      return;
    }
    showProgress(
        "comparing " + ProblemFormatter.pluralize(backlog.size(), "release") + " with git");
    check.run(
        backlog,
        baseline,
        release -> baseline.describeForResult(wheelsOf(release)).withReachedHosts(Optional.empty()),
        (release, result) -> addResult(release, result, saver));
  }

  private synchronized void addResult(
      Release release, UpdateCheckResult result, Consumer<Map<Release, CheckComment>> saver) {
    List<WheelVerificationVerdict> ofWheels =
        wheelsOf(release).stream()
            .map(planned ->
                policy.evaluate(
                    WheelVerificationResult.ofUpdate(planned.chosenWheel().id(), result)))
            .toList();
    if (new VerificationRunResult(ofWheels, VerificationScope.NONE).passes()) {
      comments.put(
          release, new CheckCommentFactory(check, baseline).ofResult(wheelsOf(release), result));
      saver.accept(Map.copyOf(comments));
    } else if (ofWheels.stream().anyMatch(WheelVerificationVerdict::isStopped)) {
      comments.put(
          release, CheckComment.ofStop(release, Optional.ofNullable(comments.get(release))));
      saver.accept(Map.copyOf(comments));
    }
    verdicts.put(release, ofWheels);
    if (verdicts.size() % RELEASES_PER_PROGRESS_LINE == 0) {
      showProgress("compared " + verdicts.size() + " of " + backlog.size() + " releases");
    }
  }

  /// Returns the verdicts that [#run] has reached.
  public synchronized VerificationRunResult result() {
    return new VerificationRunResult(
        verdicts.values().stream().flatMap(List::stream).toList(), VerificationScope.NONE);
  }

  private List<PlannedWheel> wheelsOf(Release release) {
    return Objects.requireNonNull(backlog.get(release));
  }

  private void showProgress(String line) {
    check.planner().listener().onEvent(new ProgressEvent.Overview(line));
  }
}
