package org.asaman.sync.update;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.input.ProjectDifference;
import org.asaman.proof.result.PackageChange;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.proof.result.policy.VerificationRunResult;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Describes the packages from git or a URL that a sync adds to a project. The check of updates has
/// nothing to compare them with, so their rows only name the source, and stop nothing.
final class DirectReferenceRows {
  private DirectReferenceRows() {}

  /// Returns empty if there are none, and for a project's first sync.
  static Optional<VerificationRunResult> of(SyncPlan plan, DiskCacheStore store) {
    List<RequirementLine> lines =
        plan.wheels().stream()
            .filter(plan::addsWheel)
            .map(PlannedWheel::line)
            .filter(line ->
                line.target() instanceof RequirementTarget.Git
                    || line.target() instanceof RequirementTarget.Url)
            .toList();
    if (lines.isEmpty() || plan.project().listed().hashes().isEmpty()) {
      return Optional.empty();
    }
    List<RequirementLine> before =
        SyncRevision.ofHead(plan.project(), store)
            .flatMap(head -> head.findLastHashChange(store))
            .map(SyncRevision::lines)
            .orElse(List.of());
    List<PackageChange> changes =
        ProjectDifference.between(before, lines).listChanges().stream()
            .filter(change -> change.kind() != PackageChange.Kind.REMOVED)
            .toList();
    VerificationPolicy lenient =
        new VerificationPolicy(WheelMatchLevel.COMPILED, VerificationConfig.NONE);
    List<WheelVerificationResult> results =
        changes.stream()
            .map(change ->
                WheelVerificationResult.ofDirectReference(
                        change.name(), change.after(), DependencyUrlOrPath.UNKNOWN)
                    .withUpdate(UpdateCheckResult.ofUnpinned()))
            .toList();
    return Optional.of(lenient.evaluate(results, VerificationScope.NONE.withChanges(changes)));
  }
}
