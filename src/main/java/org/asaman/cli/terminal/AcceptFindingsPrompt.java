package org.asaman.cli.terminal;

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
import org.asaman.check.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.report.VerificationReport;
import org.asaman.report.VerificationReportTextPrinter;

/// The interactive prompt of `asaman verify --accept`, which shows each package's findings and asks
/// whether to accept them.
public final class AcceptFindingsPrompt {
  private final Console console;
  private final BufferedReader inputReader;
  private boolean hasQuit;

  public AcceptFindingsPrompt(Console console, BufferedReader inputReader) {
    this.console = console;
    this.inputReader = inputReader;
  }

  /// Returns true if the user chose to quit or standard input has ended.
  public boolean hasQuit() {
    return hasQuit;
  }

  /// One package's violations of the verification policy, for the user to review.
  public record PackageViolations(
      ProjectName name, VerificationReport report, List<WaiverKey> stops) {
    public static Optional<PackageViolations> fromReport(VerificationReport report) {
      List<WaiverKey> violations =
          AcceptedFindingsUpdatePlanner.findAcceptable(report.run().evaluatedWheels());
      if (violations.isEmpty()) {
        return Optional.empty();
      }
      ProjectName name = ProjectName.of(report.run().results().getFirst().artifact().name());
      return Optional.of(new PackageViolations(name, report, violations));
    }

    public List<AcceptedFinding> acceptAll(String reason) {
      return AcceptedFindingsUpdatePlanner.acceptAll(name, stops, reason);
    }

    /// Whether the prompt should propose a glob such as `pkg/data/*.json`, which accepts any
    /// content at those paths in later releases too. Returns false for a package update, because
    /// generated files, the usual reason for a glob, do not stop an update.
    boolean getsSuggestedPattern() {
      return report.updates().isEmpty();
    }

    /// Returns a key for grouping packages with the same types of findings, so that the user can
    /// accept them together.
    Set<List<?>> similarityKey() {
      // Files that run at Python startup count as a separate type.
      return stops.stream()
          .<List<?>>map(violation ->
              List.of(
                  violation.id(),
                  violation
                      .finding()
                      .filter(finding -> finding.executionRisk() == FileExecutionRisk.STARTUP)
                      .isPresent()))
          .collect(Collectors.toSet());
    }
  }

  /// Prompts for each package until the user quits, and returns all accepted findings.
  ///
  /// @param onAccepted called after each package with the newly accepted findings, so that they can
  ///   be saved immediately
  public List<AcceptedFinding> promptForPackages(
      List<PackageViolations> packages, Consumer<List<AcceptedFinding>> onAccepted) {
    List<AcceptedFinding> allAccepted = new ArrayList<>();
    List<PackageViolations> remainingPackages = new ArrayList<>(packages);
    while (!remainingPackages.isEmpty() && !hasQuit) {
      PackageViolations currentPackage = remainingPackages.removeFirst();
      List<AcceptedFinding> acceptedFindings =
          promptForPackage(
              currentPackage,
              (packages.size() - remainingPackages.size()) + " of " + packages.size(),
              remainingPackages.stream()
                  .filter(otherPackage ->
                      otherPackage.similarityKey().equals(currentPackage.similarityKey()))
                  .toList());
      Set<ProjectName> acceptedPackageNames =
          acceptedFindings.stream().map(AcceptedFinding::name).collect(Collectors.toSet());
      remainingPackages.removeIf(
          otherPackage -> acceptedPackageNames.contains(otherPackage.name()));
      onAccepted.accept(acceptedFindings);
      allAccepted.addAll(acceptedFindings);
    }
    return allAccepted;
  }

  private List<AcceptedFinding> promptForPackage(
      PackageViolations packageViolations,
      String progressLabel,
      List<PackageViolations> similarPackages) {
    ProjectName name = packageViolations.name();
    List<WaiverKey> stops = new ArrayList<>(packageViolations.stops());
    List<AcceptedFinding> acceptedFindings = new ArrayList<>();
    console.status("");
    printFindings(packageViolations, false);
    while (!stops.isEmpty() && !hasQuit) {
      Optional<PathGlob> pattern =
          suggestPathPattern(stops)
              .filter(
                  text -> ArchiveMemberPaths.hasOnlyPlainSegments(text) && !text.matches("[*/]+"))
              .map(PathGlob::new);
      String answer =
          readAnswer(
              "(%s) %s, %s: [a]ccept, [s]kip, show a[l]l, %s%s[q]uit? "
                  .formatted(
                      progressLabel,
                      name,
                      ProblemFormatter.pluralize(stops.size(), "finding"),
                      pattern.isEmpty() ? "" : "accept a [p]attern, ",
                      similarPackages.isEmpty()
                          ? ""
                          : "accept all " + (similarPackages.size() + 1) + " of this [k]ind, "));
      switch (answer.toLowerCase(Locale.ROOT)) {
        case "a", "accept" -> acceptedFindings.addAll(promptAndAcceptAll(name, stops, List.of()));
        case "k", "kind" ->
            acceptedFindings.addAll(promptAndAcceptAll(name, stops, similarPackages));
        case "s", "skip" -> stops.clear();
        case "l", "all", "show", "show all" -> printFindings(packageViolations, true);
        case "p", "pattern" -> {
          if (pattern.isPresent()) {
            acceptedFindings.addAll(
                promptAndAcceptPattern(
                    name, pattern.filter(_ -> packageViolations.getsSuggestedPattern()), stops));
          }
        }
        case "q", "quit" -> hasQuit = true;
        default -> {}
      }
    }
    return acceptedFindings;
  }

  private void printFindings(PackageViolations packageViolations, boolean verbose) {
    new VerificationReportTextPrinter(console.messagePrinter().toReportOutput(), true, verbose)
        .print(packageViolations.report());
  }

  /// Asks the user why the violations are harmless, and accepts all of them if the user gives a
  /// reason.
  ///
  /// @param stops the violations of the package `name`; this list is cleared on acceptance
  /// @param otherPackages more packages whose violations are accepted for the same reason
  private List<AcceptedFinding> promptAndAcceptAll(
      ProjectName name, List<WaiverKey> stops, List<PackageViolations> otherPackages) {
    otherPackages.forEach(otherPackage -> printFindings(otherPackage, false));
    Optional<String> reason = promptForReason();
    if (reason.isEmpty()) {
      return List.of();
    }
    List<AcceptedFinding> acceptedFindings =
        new ArrayList<>(AcceptedFindingsUpdatePlanner.acceptAll(name, stops, reason.get()));
    stops.clear();
    otherPackages.forEach(other -> acceptedFindings.addAll(other.acceptAll(reason.get())));
    return List.copyOf(acceptedFindings);
  }

  /// Suggests a glob with which the user can accept several violations at once, such as
  /// `pkg/data/*.json` for the unexpected file `pkg/data/a.json`.
  private static Optional<String> suggestPathPattern(List<WaiverKey> stops) {
    return stops.stream()
        .filter(WaiverKey::allowsPattern)
        .flatMap(violation ->
            violation.subject()
                        instanceof AcceptedFinding.File(String path, String sha256, String source)
                    && !sha256.isEmpty()
                ? Stream.of(
                    source.isEmpty() && path.matches(".*/[^/]+\\.[^/]+")
                        ? ArchiveMemberPaths.parentDirectory(path)
                            + ArchiveMemberPaths.fileName(path).replaceFirst("^.*\\.", "*.")
                        : path)
                : Stream.empty())
        .findFirst();
  }

  /// Asks the user for a glob such as `pkg/data/*.json`, and accepts the violations in all matching
  /// files.
  ///
  /// @param stops the violations left to review; accepted ones are removed from this list
  /// @return the entries to add to `asaman-accepted.toml`
  private List<AcceptedFinding> promptAndAcceptPattern(
      ProjectName name, Optional<PathGlob> suggestion, List<WaiverKey> stops) {
    console.status("A pattern accepts ANY content at these paths, in every later release too.");
    console.status("`*` matches part of a name, and `**` matches any directories.");
    String text =
        readAnswer("Pattern" + suggestion.map(glob -> " [" + glob.text() + "]").orElse("") + ": ");
    if (text.isEmpty() && suggestion.isEmpty()) {
      return List.of();
    }
    try {
      PathGlob pattern = text.isEmpty() ? suggestion.orElseThrow() : new PathGlob(text);
      List<WaiverKey> matchingViolations =
          stops.stream().filter(violation -> violation.matches(pattern)).toList();
      console.status(
          "It covers "
              + matchingViolations.size()
              + " of "
              + ProblemFormatter.pluralize(stops.size(), "finding")
              + ".");
      Optional<String> reason =
          matchingViolations.isEmpty() || hasQuit ? Optional.empty() : promptForReason();
      if (reason.isEmpty()) {
        return List.of();
      }
      stops.removeAll(new HashSet<>(matchingViolations));
      return AcceptedFindingsUpdatePlanner.acceptByPattern(
          name, pattern, matchingViolations, reason.get());
    } catch (IllegalArgumentException e) {
      console.status(String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private Optional<String> promptForReason() {
    return Optional.of(readAnswer("Reason (empty to go back): "))
        .filter(VerificationConfig::isValidReason);
  }

  private String readAnswer(String prompt) {
    console.printPrompt(prompt);
    try {
      String line = inputReader.readLine();
      hasQuit |= line == null;
      return line == null ? "" : line.strip();
    } catch (IOException e) {
      throw AsamanException.badFile(
          "standard input",
          "failed to read your answer",
          e,
          Hint.of("run the command again in an interactive terminal"));
    }
  }
}
