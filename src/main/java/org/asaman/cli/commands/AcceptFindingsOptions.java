package org.asaman.cli.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.check.result.policy.MultiProjectVerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.cli.terminal.AcceptFindingsPrompt;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.report.VerificationReport;
import picocli.CommandLine.Option;

/// The `--accept` and `--reason` options, which let the user mark verification findings as accepted
/// so that later runs pass.
final class AcceptFindingsOptions {
  @Option(
      names = "--accept",
      description =
          "Review each package's findings, and save those that you accept in "
              + AcceptedFindingsFile.FILE_NAME
              + ".")
  boolean enabled;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "With `--accept`, accept every finding for this reason, without prompting.")
  Optional<String> reason = Optional.empty();

  void checkUsage(List<String> targets) {
    throwUsageIf(reason.isPresent() && !enabled, "`--reason` requires `--accept`");
    throwUsageIf(
        reason.filter(reasonText -> !VerificationConfig.isValidReason(reasonText)).isPresent(),
        "`--reason` is empty",
        Hint.of("pass a text that explains why you accept the findings"));
    throwUsageIf(
        enabled && reason.isEmpty() && (targets.contains("-") || !Console.isStdinTerminal()),
        "`--accept` cannot prompt, as there is no terminal to read answers from",
        Hint.of("to accept every finding without a prompt, pass `--reason` with your reason"));
  }

  /// Updates each project's `asaman-accepted.toml`: adds the findings that the user accepts, and
  /// removes obsolete entries.
  void updateAcceptedFindings(
      MultiProjectVerificationPolicy projectPolicies,
      VerificationRunResult verification,
      Console console) {
    AcceptFindingsPrompt prompt =
        new AcceptFindingsPrompt(
            console, new BufferedReader(new InputStreamReader(System.in, UTF_8)));
    for (MultiProjectVerificationPolicy.ProjectAcceptedFindings project :
        projectPolicies.projects()) {
      if (!prompt.hasQuit()) {
        if (projectPolicies.projects().size() > 1) {
          console.status("for " + project.file() + ":");
        }
        updateProjectFindings(
            project, projectPolicies.createUpdatePlanner(project, verification), prompt, console);
      }
    }
  }

  private void updateProjectFindings(
      MultiProjectVerificationPolicy.ProjectAcceptedFindings project,
      AcceptedFindingsUpdatePlanner updatePlanner,
      AcceptFindingsPrompt prompt,
      Console console) {
    List<AcceptFindingsPrompt.PackageViolations> questions =
        VerificationReport.of(updatePlanner.evaluateAsIfUncached())
            .splitFailuresByPackage()
            .stream()
            .map(AcceptFindingsPrompt.PackageViolations::fromReport)
            .flatMap(Optional::stream)
            .toList();
    // Save each answer immediately, in case the user quits at the next question.
    List<AcceptedFinding> addedFindings =
        reason.isPresent()
            ? questions.stream()
                .flatMap(question -> question.acceptAll(reason.get()).stream())
                .toList()
            : prompt.promptForPackages(
                questions, answer -> AcceptedFindingsStore.write(project.file(), answer, Set.of()));
    // Keep the old entries of packages that still have unaccepted findings, so that the report can
    // compare each new finding with the previously accepted one.
    Set<ProjectName> undecidedPackages =
        questions.stream()
            .map(AcceptFindingsPrompt.PackageViolations::name)
            .collect(Collectors.toCollection(HashSet::new));
    addedFindings.forEach(finding -> undecidedPackages.remove(finding.name()));
    Set<AcceptedFinding> droppedFindings =
        prompt.hasQuit()
            ? Set.of()
            : updatePlanner.findObsoleteAcceptedFindings(
                project.mayBeRequiredElsewhere().or(undecidedPackages::contains));
    droppedFindings.stream()
        .map(finding ->
            "removed an accepted finding that no longer applies: "
                + finding.name()
                + ": "
                + finding.describeSubject())
        .sorted()
        .forEach(console::status);
    AcceptedFindingsStore.write(
        project.file(), reason.isEmpty() ? List.of() : addedFindings, droppedFindings);
    if (addedFindings.isEmpty() && droppedFindings.isEmpty()) {
      console.status("no accepted finding was added or removed");
    } else {
      String added = ProblemFormatter.pluralize(addedFindings.size(), "accepted finding");
      console.status(
          "wrote %s: added %s, removed %s"
              .formatted(project.file(), added, droppedFindings.size()));
      console.hint(Hint.of("commit " + project.file()));
    }
  }
}
