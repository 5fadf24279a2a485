package org.asaman.check.result.policy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.facts.DistributionFileId;

/// Applies one verification policy to several projects, each with its own accepted findings. A
/// wheel must pass in every project that installs the wheel.
public record MultiProjectVerificationPolicy(
    VerificationPolicy policy,
    List<MultiProjectVerificationPolicy.ProjectAcceptedFindings> projects) {
  /// The findings that one project has accepted.
  ///
  /// @param file the file that stores the accepted findings
  /// @param listsDistribution tests whether the project depends on a wheel or release
  /// @param mayBeRequiredElsewhere tests whether a package may also appear in a lock or
  ///   requirements file that is not being verified
  public record ProjectAcceptedFindings(
      Path file,
      List<AcceptedFinding> acceptedFindings,
      Predicate<DistributionFileId> listsDistribution,
      Predicate<ProjectName> mayBeRequiredElsewhere) {}

  /// Returns a policy that tolerates only the findings that every project has accepted.
  public VerificationPolicy createSharedPolicy() {
    List<AcceptedFinding> commonFindings = new ArrayList<>(projects.getFirst().acceptedFindings());
    projects.forEach(project -> commonFindings.retainAll(Set.copyOf(project.acceptedFindings())));
    return policy.withAcceptedFindings(commonFindings);
  }

  /// Returns a copy that never removes entries from `asaman-accepted.toml`. Use this if a run
  /// checks only some wheels, because the other wheels may still need the entries.
  public MultiProjectVerificationPolicy keepingAllEntries() {
    return new MultiProjectVerificationPolicy(
        policy,
        projects.stream()
            .map(project ->
                new ProjectAcceptedFindings(
                    project.file(),
                    project.acceptedFindings(),
                    project.listsDistribution(),
                    _ -> true))
            .toList());
  }

  /// Returns the `asaman-accepted.toml` file of the first project in which the wheel fails. If it
  /// fails in none, returns the file of the first project that uses the wheel.
  public Path findAcceptedFindingsFile(WheelVerificationResult wheel) {
    return findProjectsUsing(wheel).stream()
        .min(Comparator.comparing(project -> !createPolicyFor(project).evaluate(wheel).fails()))
        .orElseThrow()
        .file();
  }

  public VerificationRunResult evaluate(
      List<WheelVerificationResult> results, VerificationScope scope) {
    return new VerificationRunResult(
        results.stream().map(this::evaluate).toList(),
        scope,
        policy.strictness() == VerificationStrictness.STRICT);
  }

  private WheelVerificationVerdict evaluate(WheelVerificationResult wheel) {
    List<WheelVerificationVerdict> projectDecisions =
        findProjectsUsing(wheel).stream()
            .map(project -> createPolicyFor(project).evaluate(wheel))
            .toList();
    return projectDecisions.stream()
        .filter(WheelVerificationVerdict::fails)
        .findFirst()
        .orElse(projectDecisions.getFirst());
  }

  /// Creates the planner that updates one project's accepted findings, using only the results of
  /// that project's wheels.
  public AcceptedFindingsUpdatePlanner createUpdatePlanner(
      ProjectAcceptedFindings project, VerificationRunResult run) {
    VerificationPolicy projectPolicy = createPolicyFor(project);
    return new AcceptedFindingsUpdatePlanner(
        projectPolicy,
        projectPolicy.evaluate(
            run.results().stream()
                .filter(wheel -> findProjectsUsing(wheel).contains(project))
                .toList(),
            run.coverage()));
  }

  private List<ProjectAcceptedFindings> findProjectsUsing(WheelVerificationResult wheel) {
    // Every wheel needs a decision, so a wheel that no project lists is assigned to the first
    // project.
    List<ProjectAcceptedFindings> matchingProjects =
        projects.stream()
            .filter(project -> project.listsDistribution().test(wheel.artifact()))
            .toList();
    return matchingProjects.isEmpty() ? List.of(projects.getFirst()) : matchingProjects;
  }

  private VerificationPolicy createPolicyFor(ProjectAcceptedFindings project) {
    return policy.withAcceptedFindings(project.acceptedFindings());
  }
}
