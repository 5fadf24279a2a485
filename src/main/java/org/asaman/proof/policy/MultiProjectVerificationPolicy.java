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
/// @param projects the first also decides on what no project lists
public record MultiProjectVerificationPolicy(
    VerificationPolicy policy,
    List<MultiProjectVerificationPolicy.ProjectAcceptedFindings> projects) {
  /// One project.
  ///
  /// @param file holds its decisions
  /// @param mayBeRequiredElsewhere whether an input that the run did not read may install a package
  public record ProjectAcceptedFindings(
      Path file,
      List<AcceptedFinding> acceptedFindings,
      Predicate<DistributionFileId> listsDistribution,
      Predicate<ProjectName> mayBeRequiredElsewhere) {}

  /// The policy for the checks themselves. It has only the decisions that all projects share.
  public VerificationPolicy sharedPolicy() {
    List<AcceptedFinding> commonFindings = new ArrayList<>(projects.getFirst().acceptedFindings());
    projects.forEach(project -> commonFindings.retainAll(Set.copyOf(project.acceptedFindings())));
    return new VerificationPolicy(
        policy.requiredLevel(), policy.config().withAcceptedFindings(commonFindings));
  }

  public VerificationRunResult evaluate(VerificationRunResult run) {
    return new VerificationRunResult(
        run.results().stream().map(this::evaluate).toList(), run.coverage());
  }

  private WheelWithPolicyDecisions evaluate(WheelVerificationResult wheel) {
    List<WheelWithPolicyDecisions> projectDecisions =
        findProjectsUsing(wheel).stream()
            .map(project -> policyFor(project).evaluate(wheel))
            .toList();
    return projectDecisions.stream()
        .filter(WheelWithPolicyDecisions::fails)
        .findFirst()
        .orElse(projectDecisions.getFirst());
  }

  /// The part of a run that one project decides on.
  public AcceptedFindingsUpdatePlanner createUpdatePlanner(
      ProjectAcceptedFindings project, VerificationRunResult run) {
    VerificationPolicy projectPolicy = policyFor(project);
    return new AcceptedFindingsUpdatePlanner(
        projectPolicy,
        projectPolicy.evaluate(
            run.results().stream()
                .filter(wheel -> findProjectsUsing(wheel).contains(project))
                .toList(),
            run.coverage()));
  }

  private List<ProjectAcceptedFindings> findProjectsUsing(WheelVerificationResult wheel) {
    List<ProjectAcceptedFindings> matchingProjects =
        projects.stream()
            .filter(project -> project.listsDistribution().test(wheel.artifact()))
            .toList();
    return matchingProjects.isEmpty() ? List.of(projects.getFirst()) : matchingProjects;
  }

  private VerificationPolicy policyFor(ProjectAcceptedFindings project) {
    return new VerificationPolicy(
        policy.requiredLevel(), policy.config().withAcceptedFindings(project.acceptedFindings()));
  }
}
