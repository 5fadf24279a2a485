package org.asaman.proof.policy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.WheelVerificationResult;

/// The projects of one run. They share a policy, but each has its own accepted findings. A wheel
/// must pass in every project that installs it.
///
/// @param all the first also decides on what no project lists
public record MultiProjectVerificationPolicy(
    VerificationPolicy policy, List<MultiProjectVerificationPolicy.Own> all) {
  /// One project.
  ///
  /// @param file holds its decisions
  /// @param elsewhere whether an input that the run did not read may install a package
  public record Own(
      Path file,
      List<AcceptedFinding> accepted,
      Predicate<DistributionFileId> lists,
      Predicate<ProjectName> elsewhere) {}

  /// The policy for the checks themselves. It has only the decisions that all projects share.
  public VerificationPolicy shared() {
    List<AcceptedFinding> common = new ArrayList<>(all.getFirst().accepted());
    all.forEach(project -> common.retainAll(Set.copyOf(project.accepted())));
    return new VerificationPolicy(policy.require(), policy.config().withAcceptedFindings(common));
  }

  public VerificationRunResult decide(VerificationRunResult run) {
    return new VerificationRunResult(
        run.results().stream().map(this::decide).toList(), run.coverage());
  }

  private WheelWithPolicyDecisions decide(WheelVerificationResult wheel) {
    List<WheelWithPolicyDecisions> decided =
        owners(wheel).stream().map(project -> policyOf(project).decide(wheel)).toList();
    return decided.stream()
        .filter(WheelWithPolicyDecisions::fails)
        .findFirst()
        .orElse(decided.getFirst());
  }

  /// The part of a run that one project decides on.
  public AcceptedFindingsUpdatePlanner partOf(Own project, VerificationRunResult run) {
    VerificationPolicy own = policyOf(project);
    return new AcceptedFindingsUpdatePlanner(
        own,
        own.decide(
            run.results().stream().filter(wheel -> owners(wheel).contains(project)).toList(),
            run.coverage()));
  }

  private List<Own> owners(WheelVerificationResult wheel) {
    List<Own> listing =
        all.stream().filter(project -> project.lists().test(wheel.artifact())).toList();
    return listing.isEmpty() ? List.of(all.getFirst()) : listing;
  }

  private VerificationPolicy policyOf(Own project) {
    return new VerificationPolicy(
        policy.require(), policy.config().withAcceptedFindings(project.accepted()));
  }
}
