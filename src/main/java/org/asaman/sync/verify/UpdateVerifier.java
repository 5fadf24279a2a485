package org.asaman.sync.verify;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.rebuild.service.VerifyOptions;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.update.CheckCommentVerifier;
import org.asaman.sync.update.ProjectUpdateCheck;
import org.asaman.sync.update.UpdateBaseline;
import org.asaman.sync.verifiedfile.CheckComment;

/// Checks the package updates of one lock file for `asaman verify wheels`. With `--since`, checks
/// the new releases, and confirms what the comments in `verified-*.txt` claim about them. Always
/// retries the checks that an earlier sync skipped, or could not finish because a git host was
/// unreachable.
final class UpdateVerifier {
  private final WheelBuildService engine;
  private final BuildPlanner planner;
  private final VerifyOptions options;
  private final GeneratedFileErrors errors;
  private final Map<Release, UpdateCheckResult> results = new TreeMap<>();

  UpdateVerifier(
      WheelBuildService engine,
      BuildPlanner planner,
      VerifyOptions options,
      GeneratedFileErrors errors) {
    this.engine = engine;
    this.planner = planner;
    this.options = options;
    this.errors = errors;
  }

  /// For the wheels that `--since` would skip, retries the update checks that an earlier sync could
  /// not finish. Returns the packages that fail such a check, which must appear in the report.
  Set<ProjectName> retryUnchanged(SyncPlan committed, TrustedRevision base)
      throws InterruptedException {
    if (base.updateBaseline().isEmpty() || isOffline(committed)) {
      return Set.of();
    }
    results.putAll(createCheck(committed).runPending(base.updateBaseline().get(), base::has));

    return results.entrySet().stream()
        .filter(entry ->
            options
                .policy()
                .evaluate(
                    WheelVerificationResult.ofUpdate(
                        DistributionFileId.of(entry.getKey()), entry.getValue()))
                .hasStops())
        .map(entry -> entry.getKey().name())
        .collect(Collectors.toSet());
  }

  /// Checks the updates that [#retryUnchanged] has not checked, and returns the results of both
  /// methods.
  Map<Release, UpdateCheckResult> run(SyncPlan plan, TrustedRevision base)
      throws InterruptedException {
    boolean hasPending =
        plan.project().listed().checkComments().values().stream().anyMatch(CheckComment::isPending);
    if (!options.policy().checksUpdates() || (base.updateBaseline().isEmpty() && !hasPending)) {
      return results;
    }
    if (isOffline(plan)) {
      planner.listener().skippedOffline(OnlineCheck.REPOSITORIES);
    } else if (base.updateBaseline().isPresent()) {
      results.putAll(
          new CheckCommentVerifier(createCheck(plan), base.updateBaseline().get(), errors::add)
              .run(results.keySet()));
    } else {
      results.putAll(
          createCheck(plan)
              .runPending(UpdateBaseline.ofWorkingTree(plan, engine.store()), _ -> true));
    }
    return results;
  }

  private static boolean isOffline(SyncPlan plan) {
    return plan.request().build().bundle().isPresent();
  }

  private ProjectUpdateCheck createCheck(SyncPlan plan) {
    return new ProjectUpdateCheck(
        engine, planner, plan, options.policy().config(), options.mayBuild());
  }
}
