package org.asaman.apps.cli.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.AcceptFindingsPrompt;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.report.VerificationReport;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.proof.policy.MultiProjectVerificationPolicy;
import org.asaman.proof.policy.VerificationRunResult;
import picocli.CommandLine.Option;

/// `--accept`: writes the project's decisions on what a run found.
final class AcceptFindingsOptions {
  @Option(
      names = "--accept",
      description =
          "Accept findings, and write them to "
              + AcceptedFindingsFile.FILE_NAME
              + ". Asks about each package.")
  boolean enabled;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "With --accept: accept every finding for this reason, without asking.")
  Optional<String> reason = Optional.empty();

  void checkUsage(List<String> targets) {
    throwUsageIf(reason.isPresent() && !enabled, "--reason needs --accept", Hint.of("add it"));
    throwUsageIf(
        reason.filter(text -> !VerificationConfig.isValidReason(text)).isPresent(),
        "--reason is empty",
        Hint.of("say why you accept the findings"));
    throwUsageIf(
        enabled && reason.isEmpty() && (targets.contains("-") || !Console.hasKeyboard()),
        "--accept asks about each package, and there is no terminal",
        Hint.of("pass --reason TEXT to accept everything"));
  }

  /// Adds and drops the decisions of each project.
  void run(MultiProjectVerificationPolicy projects, VerificationRunResult run, Console console) {
    AcceptFindingsPrompt dialog =
        new AcceptFindingsPrompt(
            console, new BufferedReader(new InputStreamReader(System.in, UTF_8)));
    for (MultiProjectVerificationPolicy.Own project : projects.all()) {
      if (!dialog.hasEnded()) {
        if (projects.all().size() > 1) {
          console.status("for " + project.file() + ":");
        }
        decide(project, projects.partOf(project, run), dialog, console);
      }
    }
  }

  private void decide(
      MultiProjectVerificationPolicy.Own project,
      AcceptedFindingsUpdatePlanner acceptance,
      AcceptFindingsPrompt dialog,
      Console console) {
    List<AcceptFindingsPrompt.Question> questions =
        VerificationReport.of(acceptance.withoutCache()).byPackage().stream()
            .map(AcceptFindingsPrompt.Question::about)
            .flatMap(Optional::stream)
            .toList();
    // An answer is kept even if the user stops at the next question.
    List<AcceptedFinding> added =
        reason
            .map(text -> questions.stream().flatMap(one -> one.accept(text).stream()).toList())
            .orElseGet(() ->
                dialog.ask(
                    questions,
                    answer -> AcceptedFindingsStore.write(project.file(), answer, Set.of())));
    // An open finding is shown against the decision that it would replace.
    Set<ProjectName> undecided =
        questions.stream()
            .map(AcceptFindingsPrompt.Question::name)
            .collect(Collectors.toCollection(HashSet::new));
    added.forEach(one -> undecided.remove(one.name()));
    Set<AcceptedFinding> dropped =
        dialog.hasEnded()
            ? Set.of()
            : acceptance.obsolete(project.elsewhere().or(undecided::contains));
    dropped.stream()
        .map(
            one -> "dropped, as it no longer applies: " + one.name() + ": " + one.describeSubject())
        .sorted()
        .forEach(console::status);
    AcceptedFindingsStore.write(project.file(), reason.isEmpty() ? List.of() : added, dropped);
    console.status(
        added.isEmpty() && dropped.isEmpty()
            ? "no decision was added or dropped"
            : "wrote %s: added %s, dropped %s; commit it"
                .formatted(
                    project.file(),
                    ProblemFormatter.pluralize(added.size(), "decision"),
                    dropped.size()));
  }
}
