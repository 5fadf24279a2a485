package org.asaman.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.report.JsonReportFormatter;
import org.asaman.report.TextReportSink;
import org.asaman.sync.describe.CommitCheckStatus;
import org.asaman.sync.describe.CommitCheckStatus.Result;
import org.asaman.sync.describe.PendingWork;
import org.asaman.sync.describe.ProjectStatus;
import org.asaman.sync.install.EnvironmentStatus;
import org.asaman.sync.install.PackageStatus;
import org.asaman.sync.install.PackageStatus.State;

/// Prints the result of `asaman status`, as text that fits one screen or as JSON.
///
/// @param files the `FILE` argument that the user passed, which the hints repeat
public record StatusPrinter(Console console, ProjectStatus status, List<Path> files) {
  private static final int MAX_NAMED = 5;

  /// Prints a row for each package.
  public void printTable() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PACKAGE", "INSTALLED", "LOCKED", "COMMIT", "STATE"));
    for (PackageStatus row : status.environment().packages()) {
      rows.add(
          List.of(
              DisplayTextSanitizer.escape(row.name()),
              row.installed().map(Version::toString).orElse("-"),
              row.locked().map(Version::toString).orElse("-"),
              status.findCommitCheck(row).map(StatusPrinter::describe).orElse("-"),
              row.state().toString()));
    }
    console.printTable(rows);
    console.printLine("");
  }

  private static String describe(CommitCheckStatus check) {
    return check.result() == Result.UNCHECKED
        ? check.reason().orElseThrow()
        : check.result().toString().replace('-', ' ');
  }

  public void printSummary() {
    TextReportSink output = console.resultReportOutput(CommandHelpFormatter.MAX_LINE_WIDTH);
    printPackages(output.prose());
    printReleases(output.prose());
    if (!status.isUpToDate()) {
      output.prose().accept("a sync has work to do:");
      for (PendingWork work : status.work()) {
        output.prose().accept("  " + work.message().withoutHints().oneLine());
      }
    }
    listHints().forEach(output.hint());
  }

  private void printPackages(Consumer<String> output) {
    EnvironmentStatus environment = status.environment();
    Map<State, List<PackageStatus>> byState =
        environment.packages().stream()
            .collect(
                Collectors.groupingBy(PackageStatus::state, TreeMap::new, Collectors.toList()));
    output.accept(
        ProblemFormatter.pluralize(environment.packages().size(), "package")
            + (environment.exists() ? " in " : " for ")
            + environment.folder()
            + formatCounts(byState, StatusPrinter::label)
            + (status.isUpToDate() ? "; all up to date" : ""));
    byState.forEach((state, rows) -> {
      if (state != State.BUILT) {
        output.accept(formatNames(heading(state), rows.stream().map(StatusPrinter::describeRow)));
      }
    });
  }

  private static String label(State state) {
    return switch (state) {
      case BUILT -> "built from source";
      case OUTDATED -> "out of date";
      case EXTRANEOUS -> "to remove";
      case PROJECT -> "of your own";
      case UNCHECKED -> "not covered";
      case PUBLISHED, FOREIGN, MODIFIED, MISSING, UNKNOWN -> state.toString();
    };
  }

  private static String heading(State state) {
    return switch (state) {
      case FOREIGN -> "foreign (from another installer)";
      case UNKNOWN -> "unknown (no wheel to compare with)";
      case PROJECT -> "your own project";
      case UNCHECKED -> "not covered by the sync";
      default -> label(state);
    };
  }

  private static String describeRow(PackageStatus row) {
    if (!row.state().needsSync()) {
      return row.name();
    }
    return row.name()
        + row.installed().or(row::locked).map(version -> " " + version).orElse("")
        + row.locked()
            .filter(
                locked -> row.installed().filter(version -> !version.equals(locked)).isPresent())
            .map(locked -> " (locked: " + locked + ")")
            .orElse("");
  }

  private void printReleases(Consumer<String> output) {
    Map<Result, List<Release>> byResult = new TreeMap<>();
    Map<String, List<Release>> uncheckedByReason = new TreeMap<>();
    status
        .releases()
        .forEach((release, check) -> {
          byResult.computeIfAbsent(check.result(), _ -> new ArrayList<>()).add(release);
          if (check.result() == Result.UNCHECKED) {
            uncheckedByReason.computeIfAbsent(describe(check), _ -> new ArrayList<>()).add(release);
          }
        });
    String suffix = byResult.containsKey(Result.COMPARED) ? "" : " with their commit";
    Function<Result, String> label =
        result ->
            switch (result) {
              case COMPARED -> "compared with their commit";
              case NEVER_COMPARED -> "never compared" + suffix;
              case UNCHECKED -> "unchecked";
            };
    String total = ProblemFormatter.pluralize(status.releases().size(), "locked release");
    output.accept(total + formatCounts(byResult, label));
    uncheckedByReason.forEach((reason, releases) ->
        output.accept(
            formatNames(
                "unchecked (" + reason + ")", releases.stream().map(Release::displayName))));
  }

  /// Returns text such as `: 2 published, 1 missing`, or nothing if there are no groups.
  private static <K> String formatCounts(
      Map<K, ? extends List<?>> groups, Function<K, String> label) {
    return groups.entrySet().stream()
        .map(group -> group.getValue().size() + " " + label.apply(group.getKey()))
        .collect(Collectors.joining(", ", groups.isEmpty() ? "" : ": ", ""));
  }

  private static String formatNames(String heading, Stream<String> names) {
    return "  " + heading + ": " + ProblemFormatter.abbreviateList(names.toList(), MAX_NAMED);
  }

  /// Suggests the options of a sync only once a plain sync has nothing left to do.
  private List<Hint> listHints() {
    List<Hint> hints = new ArrayList<>();
    if (!status.isUpToDate()) {
      status.work().forEach(work -> hints.addAll(work.message().hints()));
      return hints.isEmpty()
          ? List.of(withFiles("to do it, run", List.of("asaman", "sync")))
          : hints;
    }
    if (!status.buildable().isEmpty()) {
      hints.add(
          withFiles(
              "to build a published package from source, run",
              List.of("asaman", "sync", "--no-binary", status.buildable().getFirst().value())));
    }
    if (status.releases().values().stream()
        .anyMatch(check -> check.result() == Result.NEVER_COMPARED)) {
      hints.add(
          withFiles(
              "to compare the remaining releases with their commits, run",
              List.of("asaman", "sync", "--check-all")));
    }
    return hints;
  }

  private Hint withFiles(String text, List<String> command) {
    return Hint.command(
        text, Stream.concat(command.stream(), files.stream().map(Path::toString)).toList());
  }

  /// Returns the report with the schema `asaman/status/1`.
  public String formatJson() {
    Map<String, Object> document =
        JsonReportFormatter.createDocument("asaman/status/1", AsamanVersion.nameAndVersion());
    document.put("up-to-date", status.isUpToDate());
    document.put("work", status.work().stream().map(StatusPrinter::workToJson).toList());
    document.put("environment", status.environment().folder().toString());
    document.put(
        "packages", status.environment().packages().stream().map(this::packageToJson).toList());
    List<Map<String, Object>> releases = new ArrayList<>();
    status
        .releases()
        .forEach((release, check) -> {
          Map<String, Object> entry = new LinkedHashMap<>();
          entry.put("name", release.name().value());
          entry.put("version", release.version().toString());
          putCommitCheck(entry, check);
          releases.add(entry);
        });
    document.put("releases", releases);
    return JsonReportFormatter.serialize(document);
  }

  private static Map<String, Object> workToJson(PendingWork work) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("kind", work.kind().toString());
    entry.put("path", work.path().toString());
    entry.put("message", work.message().withoutHints().oneLine());
    return entry;
  }

  private Map<String, Object> packageToJson(PackageStatus row) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("name", row.name());
    row.installed().ifPresent(version -> entry.put("installed", version.toString()));
    row.locked().ifPresent(version -> entry.put("locked", version.toString()));
    entry.put("state", row.state().toString());
    status.findCommitCheck(row).ifPresent(check -> putCommitCheck(entry, check));
    return entry;
  }

  private static void putCommitCheck(Map<String, Object> entry, CommitCheckStatus check) {
    entry.put("commit-check", check.result().toString());
    check.reason().ifPresent(reason -> entry.put("reason", reason));
  }
}
