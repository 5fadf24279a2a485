package org.asaman.apps.cli.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.report.VerificationReport;
import org.asaman.apps.report.VerificationTextFormatter;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.proof.policy.PolicyViolation;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// Shows the findings of one package after another, and asks what to do with them.
public final class AcceptFindingsPrompt {
  private final Console console;
  private final BufferedReader keyboard;
  private boolean ended;

  public AcceptFindingsPrompt(Console console, BufferedReader keyboard) {
    this.console = console;
    this.keyboard = keyboard;
  }

  /// Whether the user has quit, or the input has ended.
  public boolean hasEnded() {
    return ended;
  }

  /// What can be accepted of one package.
  public record Question(ProjectName name, VerificationReport report, List<PolicyViolation> open) {
    public static Optional<Question> about(VerificationReport report) {
      return Optional.of(AcceptedFindingsUpdatePlanner.open(report.run().entries()))
          .filter(open -> !open.isEmpty())
          .map(open ->
              new Question(
                  ProjectName.of(report.run().results().getFirst().artifact().name()),
                  report,
                  open));
    }

    public List<AcceptedFinding> accept(String reason) {
      return open.stream().map(one -> one.accept(name, reason)).toList();
    }

    /// The rules and causes of its findings. What starts with Python is a kind of its own.
    Set<List<?>> kind() {
      return open.stream()
          .<List<?>>map(one ->
              List.of(
                  one.id(),
                  one.finding()
                      .filter(file -> file.role() == FileExecutionRisk.STARTUP)
                      .isPresent()))
          .collect(Collectors.toSet());
    }
  }

  /// Returns all decisions.
  ///
  /// @param keep gets those of each answer at once
  public List<AcceptedFinding> ask(List<Question> questions, Consumer<List<AcceptedFinding>> keep) {
    List<AcceptedFinding> all = new ArrayList<>();
    List<Question> left = new ArrayList<>(questions);
    while (!left.isEmpty() && !ended) {
      Question next = left.removeFirst();
      List<AcceptedFinding> answer =
          ask(
              next,
              (questions.size() - left.size()) + " of " + questions.size(),
              left.stream().filter(other -> other.kind().equals(next.kind())).toList());
      Set<ProjectName> answered =
          answer.stream().map(AcceptedFinding::name).collect(Collectors.toSet());
      left.removeIf(other -> answered.contains(other.name()));
      keep.accept(answer);
      all.addAll(answer);
    }
    return all;
  }

  private List<AcceptedFinding> ask(Question question, String place, List<Question> alike) {
    ProjectName name = question.name();
    List<PolicyViolation> open = new ArrayList<>(question.open());
    List<AcceptedFinding> decided = new ArrayList<>();
    console.status("");
    show(question, false);
    while (!open.isEmpty() && !ended) {
      Optional<String> pattern = suggestion(open);
      String answer =
          read(
              "(%s) %s, %s: [a]ccept, [s]kip, show a[l]l, %s%s[q]uit? "
                  .formatted(
                      place,
                      name,
                      ProblemFormatter.pluralize(open.size(), "finding"),
                      pattern.isPresent() ? "accept a [p]attern, " : "",
                      alike.isEmpty()
                          ? ""
                          : "accept all " + (alike.size() + 1) + " of this [k]ind, "));
      switch (answer.toLowerCase(Locale.ROOT)) {
        case "a", "accept" -> decided.addAll(accept(name, open, List.of()));
        case "k", "kind" -> decided.addAll(accept(name, open, alike));
        case "s", "skip" -> open.clear();
        case "l", "all", "show", "show all" -> show(question, true);
        case "p", "pattern" ->
            pattern.ifPresent(offer -> decided.addAll(pattern(name, offer, open)));
        case "q", "quit" -> ended = true;
        default -> {}
      }
    }
    return decided;
  }

  private void show(Question question, boolean whole) {
    new VerificationTextFormatter(console::status, true, whole).print(question.report());
  }

  /// Shows the other packages, and asks for one reason. With a reason, nothing stays open.
  private List<AcceptedFinding> accept(
      ProjectName name, List<PolicyViolation> open, List<Question> others) {
    others.forEach(other -> show(other, false));
    List<AcceptedFinding> decided = new ArrayList<>();
    reason()
        .ifPresent(reason -> {
          open.forEach(one -> decided.add(one.accept(name, reason)));
          open.clear();
          others.forEach(other -> decided.addAll(other.accept(reason)));
        });
    return decided;
  }

  /// The folder and suffix of the first added file.
  private static Optional<String> suggestion(List<PolicyViolation> open) {
    return open.stream()
        .filter(PolicyViolation::allowsPattern)
        .flatMap(one ->
            one.subject() instanceof AcceptedFinding.File(String path, String sha256, String source)
                    && !sha256.isEmpty()
                ? Stream.of(
                    source.isEmpty() && path.matches(".*/[^/]+\\.[^/]+")
                        ? ArchiveMemberPaths.folder(path)
                            + ArchiveMemberPaths.name(path).replaceFirst("^.*\\.", "*.")
                        : path)
                : Stream.empty())
        .findFirst();
  }

  /// Takes what the pattern covers off the list.
  private List<AcceptedFinding> pattern(
      ProjectName name, String offer, List<PolicyViolation> open) {
    console.status(
        "A pattern accepts ANY content at these paths, in every later release too. * stands for a part of a name, ** for folders.");
    String text = read("Pattern [" + offer + "]: ");
    try {
      PathGlob pattern = new PathGlob(text.isEmpty() ? offer : text);
      List<PolicyViolation> covered = open.stream().filter(one -> one.matches(pattern)).toList();
      console.status(
          "It covers "
              + covered.size()
              + " of "
              + ProblemFormatter.pluralize(open.size(), "finding")
              + ".");
      Optional<String> reason = covered.isEmpty() || ended ? Optional.empty() : reason();
      if (reason.isEmpty()) {
        return List.of();
      }
      open.removeAll(new HashSet<>(covered));
      return covered.stream()
          .map(PolicyViolation::check)
          .distinct()
          .map(check ->
              new AcceptedFinding(
                  name, check, new AcceptedFinding.Paths(pattern), "", reason.get()))
          .toList();
    } catch (IllegalArgumentException e) {
      console.status(String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private Optional<String> reason() {
    return Optional.of(read("Reason (empty to go back): "))
        .filter(VerificationConfig::isValidReason);
  }

  private String read(String question) {
    console.prompt(question);
    try {
      String line = keyboard.readLine();
      ended |= line == null;
      return line == null ? "" : line.strip();
    } catch (IOException e) {
      throw AsamanException.unreadable("the terminal", e);
    }
  }
}
