package org.asaman.sync.update;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.result.PackageChange;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.VerifiedFileIndex;

/// Describes the packages from git or a URL that a change brings. The check of updates has nothing
/// to compare them with, so only a move to such a source stops.
public final class DirectReferenceCheck {
  private DirectReferenceCheck() {}

  /// Returns a verdict on each such wheel that a sync adds.
  static VerificationRunResult run(SyncPlan plan, DiskCacheStore store) {
    VerifiedFileIndex listed = plan.project().listed();
    // Only a release from an index has a check comment. So this finds a move even if the last sync
    // is uncommitted, or the wheel stays the same.
    Set<Release> stillLocked = UpdateBaseline.groupByRelease(plan).keySet();
    Predicate<RequirementLine> wasFromIndex =
        line ->
            listed.checkComments().keySet().stream()
                .anyMatch(release ->
                    !stillLocked.contains(release)
                        && line.project().equals(Optional.of(release.name())));
    List<RequirementLine> lines =
        listLines(
            plan.wheels().stream()
                .filter(planned ->
                    plan.addsWheel(planned)
                        || (!plan.request().locked() && wasFromIndex.test(planned.line())))
                .toList());
    List<RequirementLine> before =
        Optional.of(plan.project())
            .filter(_ -> !lines.isEmpty())
            .flatMap(project -> SyncRevision.ofHead(project, store))
            .flatMap(head -> head.findLastHashChange(store).or(() -> Optional.of(head)))
            .map(SyncRevision::lines)
            .orElse(List.of());
    if (lines.isEmpty() || (before.isEmpty() && listed.hashes().isEmpty())) {
      return new VerificationRunResult(List.of(), VerificationScope.NONE);
    }
    ProjectDifference difference = ProjectDifference.between(before, lines);
    VerificationPolicy policy = plan.request().readPolicy();
    VerificationPolicy lenient =
        new VerificationPolicy(WheelMatchLevel.COMPILED, VerificationConfig.NONE);
    return new VerificationRunResult(
        lines.stream()
            .map(line ->
                policy.checksUpdates() && (difference.movesToUrl(line) || wasFromIndex.test(line))
                    ? policy.evaluate(toResult(line, /* isMove= */ true))
                    : lenient.evaluate(toResult(line, /* isMove= */ false)))
            .toList(),
        VerificationScope.NONE.withChanges(
            difference.listChanges().stream()
                .filter(change -> change.kind() != PackageChange.Kind.REMOVED)
                .toList()));
  }

  /// Returns a result for each wheel whose package has moved to git or a URL since `before`.
  public static List<WheelVerificationResult> findMoves(
      List<PlannedWheel> wheels, List<RequirementLine> before) {
    List<RequirementLine> lines = listLines(wheels);
    return lines.stream()
        .filter(ProjectDifference.between(before, lines)::movesToUrl)
        .map(line -> toResult(line, /* isMove= */ true))
        .toList();
  }

  private static List<RequirementLine> listLines(List<PlannedWheel> wheels) {
    return wheels.stream()
        .map(PlannedWheel::line)
        .filter(line -> line.project().isPresent() && ProjectDifference.findUrl(line).isPresent())
        .distinct()
        .toList();
  }

  private static WheelVerificationResult toResult(RequirementLine line, boolean isMove) {
    return WheelVerificationResult.ofDirectReference(
            line.project().orElseThrow(),
            PackageManagerBuildConfig.exactVersion(line),
            new DependencyUrlOrPath(ProjectDifference.findUrl(line).orElseThrow()))
        .withUpdate(UpdateCheckResult.ofUnpinned(isMove));
  }
}
