package org.asaman.apps.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.apps.report.Report;
import org.asaman.apps.report.VerifyText;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.PathPattern;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.policy.Objection;
import org.asaman.proof.tree.FilePaths;

/// Shows the findings of one package after another, and asks what to do with them.
final class AcceptDialog {
  private final Console console;
  private final BufferedReader keyboard;
  private boolean ended;

  AcceptDialog(Console console, BufferedReader keyboard) {
    this.console = console;
    this.keyboard = keyboard;
  }

  /// Whether the user has quit, or the input has ended.
  boolean hasEnded() {
    return ended;
  }

  /// Returns the user's decisions; none for a package that is skipped.
  List<Accepted> ask(ProjectName name, Report release, List<Objection> objections) {
    List<Objection> open = new ArrayList<>(objections);
    List<Accepted> decided = new ArrayList<>();
    console.note("");
    new VerifyText(console::note, true, false).print(release);
    while (!open.isEmpty() && !ended) {
      Optional<String> pattern = suggestion(open);
      String answer =
          read(
              "%s, %s: [a]ccept, [s]kip, show a[l]l, %s[q]uit? "
                  .formatted(
                      name,
                      Wording.count(open.size(), "finding"),
                      pattern.isPresent() ? "accept a [p]attern, " : ""));
      switch (answer.toLowerCase(Locale.ROOT)) {
        case "a", "accept" ->
            reason()
                .ifPresent(reason -> {
                  open.forEach(one -> decided.add(one.accept(name, reason)));
                  open.clear();
                });
        case "s", "skip" -> open.clear();
        case "l", "all", "show", "show all" ->
            new VerifyText(console::note, true, true).print(release);
        case "p", "pattern" ->
            pattern.ifPresent(offer -> decided.addAll(pattern(name, offer, open)));
        case "q", "quit" -> ended = true;
        default -> {}
      }
    }
    return decided;
  }

  /// The folder and suffix of the first added file.
  private static Optional<String> suggestion(List<Objection> open) {
    return open.stream()
        .filter(Objection::allowsPattern)
        .flatMap(one ->
            one.subject() instanceof Accepted.File(String path, String sha256, String source)
                    && !sha256.isEmpty()
                ? Stream.of(
                    source.isEmpty() && path.matches(".*/[^/]+\\.[^/]+")
                        ? FilePaths.folder(path) + FilePaths.name(path).replaceFirst("^.*\\.", "*.")
                        : path)
                : Stream.empty())
        .findFirst();
  }

  /// Takes what the pattern covers off the list.
  private List<Accepted> pattern(ProjectName name, String offer, List<Objection> open) {
    console.note(
        "A pattern accepts ANY content at these paths, in every later release too. * stands for a part of a name, ** for folders.");
    String text = read("Pattern [" + offer + "]: ");
    try {
      PathPattern pattern = new PathPattern(text.isEmpty() ? offer : text);
      List<Objection> covered = open.stream().filter(one -> one.matches(pattern)).toList();
      console.note(
          "It covers " + covered.size() + " of " + Wording.count(open.size(), "finding") + ".");
      Optional<String> reason = covered.isEmpty() || ended ? Optional.empty() : reason();
      if (reason.isEmpty()) {
        return List.of();
      }
      open.removeAll(new HashSet<>(covered));
      return covered.stream()
          .map(Objection::check)
          .distinct()
          .map(check -> new Accepted(name, check, new Accepted.Paths(pattern), "", reason.get()))
          .toList();
    } catch (IllegalArgumentException e) {
      console.note(String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private Optional<String> reason() {
    return Optional.of(read("Reason (empty to go back): ")).filter(VerifyConfig::isReason);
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
