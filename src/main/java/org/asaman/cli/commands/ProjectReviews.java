package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.MultiProjectVerificationPolicy;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.review.UpdateReviewService;
import org.asaman.cli.terminal.Console;
import org.asaman.report.VerificationReport;

/// The results of `asaman review` for each project of a repository. Every project has its own
/// policy and its own `asaman-accepted.toml`.
record ProjectReviews(List<ProjectReview> projects) {
  /// The result of reviewing one project's lock or requirements files, with that project's policy.
  record ProjectReview(UpdateReviewService.Review review, VerificationPolicy policy) {
    /// Reads `asaman-accepted.toml` on every call, because `--accept` may have changed the file.
    MultiProjectVerificationPolicy readPolicies() {
      VerifyTargets targets = review.targets();
      return AcceptedFindingsStore.read(targets, targets.dependencyFiles().getFirst(), policy)
          .createProjectPolicies(targets)
          .keepingAllEntries();
    }

    VerificationRunResult evaluate() {
      return readPolicies().evaluate(review.results(), review.scope());
    }
  }

  List<VerificationRunResult> evaluate() {
    return projects.stream().map(ProjectReview::evaluate).toList();
  }

  /// Lets the user accept the stopped updates. Each review is evaluated again before its prompt, so
  /// that an update that appears in two files of one project is asked about only once.
  void accept(AcceptFindingsOptions options, Console console) {
    boolean hasStops = projects.stream().anyMatch(project -> !project.evaluate().passes());
    for (ProjectReview project : hasStops ? projects : projects.stream().limit(1).toList()) {
      if (!hasStops || !project.evaluate().passes()) {
        options.updateAcceptedFindings(project.readPolicies(), project.evaluate(), console);
      }
    }
  }

  /// Returns the lock files to pass to the `asaman diff` command that the report suggests. They are
  /// the files of the project that contains the update, because other projects may use other
  /// indexes.
  ///
  /// @param evaluations the result of [#evaluate]
  List<Path> findFilesToDiff(
      List<VerificationRunResult> evaluations, VerificationRunResult merged) {
    Optional<WheelVerificationResult> update = VerificationReport.of(merged).findUpdateToDiff();
    for (int i = 0; i < projects.size(); i++) {
      if (update.filter(evaluations.get(i).results()::contains).isPresent()) {
        return projects.get(i).review().targets().dependencyFiles();
      }
    }
    return List.of();
  }

  /// Returns the `asaman-accepted.toml` of the first project in which `wheel` fails the review.
  ///
  /// @param evaluations the result of [#evaluate]
  Path findAcceptedFindingsFile(
      List<VerificationRunResult> evaluations, WheelVerificationResult wheel) {
    for (int i = 0; i < projects.size(); i++) {
      if (evaluations.get(i).evaluatedWheels().stream()
          .anyMatch(
              verdict -> verdict.fails() && verdict.result().artifact().equals(wheel.artifact()))) {
        return projects.get(i).readPolicies().findAcceptedFindingsFile(wheel);
      }
    }
    return projects.getFirst().readPolicies().findAcceptedFindingsFile(wheel);
  }
}
