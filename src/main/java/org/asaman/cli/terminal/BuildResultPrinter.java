package org.asaman.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.steps.loadtest.WheelLoadResult;
import org.asaman.build.steps.output.BuildResult;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.report.JsonReportFormatter;

/// Prints the errors and the result table of `asaman build`, and writes the optional JSON report.
public record BuildResultPrinter(Console console, boolean quiet, ReportFileWriter reportWriter) {

  /// Prints the build result, writes the JSON report if requested, and returns the exit code.
  public int printResult(BuildResult result) {
    List<Problem> problems = listProblems(result).toList();
    problems.forEach(problem -> console.printProblem(problem));
    if (!quiet) {
      printTable(result.interpreterResults());
      printWheelRemarks(result.outcomes());
    }
    reportWriter.writeReports(console, () -> formatJson(result));
    for (Problem problem : problems) {
      if (problem.rootCause() instanceof Problem.Bug bug) {
        throw bug.cause(); // Rethrow internal errors only after all results are printed.
      }
    }
    return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Returns the errors that [#printResult] prints.
  public static Stream<Problem> listProblems(BuildResult result) {
    return result.outcomes().stream()
        .flatMap(outcome ->
            outcome instanceof PackageBuildOutcome.Failed failure
                ? Stream.of(failure.problem())
                : Stream.empty())
        .distinct();
  }

  private void printWheelRemarks(List<PackageBuildOutcome> outcomes) {
    Set<String> remarks = new LinkedHashSet<>();
    for (PackageBuildOutcome outcome : outcomes) {
      if (outcome instanceof PackageBuildOutcome.Published) {
        remarks.add(outcome.subject() + " is the published wheel, not built from source");
      } else if (outcome instanceof PackageBuildOutcome.Wheel wheel
          && !missingFiles(wheel).isEmpty()) {
        String paths = ProblemFormatter.abbreviateList(missingFiles(wheel), 3);
        remarks.add(wheel.subject() + " is missing files that its published wheel has: " + paths);
      }
    }
    remarks.forEach(console::printLine);
  }

  private static List<String> missingFiles(PackageBuildOutcome.Wheel wheel) {
    return wheel.checks().lacks().orElse(List.of());
  }

  /// Prints one row for each build. The `PYTHON` column appears only if several interpreters were
  /// used.
  private void printTable(List<BuildResult.InterpreterResult> runs) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PYTHON", "PACKAGE", "VERSION", "WHEEL", "SHA256", "TIME", "RESULT"));
    for (BuildResult.InterpreterResult run : runs) {
      run.outcomes().forEach(outcome -> rows.add(formatRow(run.interpreter().version(), outcome)));
    }
    if (runs.size() < 2) {
      rows.replaceAll(row -> row.subList(1, row.size()));
    }
    console.printTable(rows);
  }

  private static List<String> formatRow(String pythonVersion, PackageBuildOutcome outcome) {
    String time = LiveProgressDisplay.formatDuration(outcome.time());
    String file = outcome.outputFile().map(path -> String.valueOf(path.getFileName())).orElse("");
    return switch (outcome) {
      case PackageBuildOutcome.Wheel wheel -> {
        String hash = wheel.digest().hash().substring(0, 12);
        yield List.of(
            pythonVersion, wheel.name(), wheel.version(), file, hash, time, formatResult(wheel));
      }
      case PackageBuildOutcome.Published(Release release, _, Digest digest, _) -> {
        String hash = digest.hash().substring(0, 12);
        String version = release.version().toString();
        yield List.of(
            pythonVersion, release.name().value(), version, file, hash, time, "published");
      }
      case PackageBuildOutcome.Failed failure -> {
        String[] nameAndVersion = failure.subject().split(" ", 2);
        String version = nameAndVersion.length > 1 ? nameAndVersion[1] : "";
        yield List.of(pythonVersion, nameAndVersion[0], version, "", "", time, "failed");
      }
    };
  }

  private static String formatResult(PackageBuildOutcome.Wheel wheel) {
    int missingCount = missingFiles(wheel).size();
    return (wheel.cached() ? "cached" : "built")
        + (missingCount == 0 ? "" : ", lacks " + ProblemFormatter.pluralize(missingCount, "file"))
        + wheel.checks().load().map(BuildResultPrinter::formatLoadResult).orElse("");
  }

  private static String formatLoadResult(WheelLoadResult result) {
    return switch (result.status()) {
      case LOADS -> "";
      case NOT_TRIED -> ", not tried";
      case FAILS -> ", does not load";
    };
  }

  private static String formatJson(BuildResult result) {
    List<Map<String, Object>> wheels =
        result.interpreterResults().stream()
            .flatMap(run -> run.outcomes().stream().map(outcome -> toJsonEntry(run, outcome)))
            .toList();
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("schema", "asaman/build/1");
    document.put("wheels", wheels);
    return JsonReportFormatter.serialize(document);
  }

  private static Map<String, Object> toJsonEntry(
      BuildResult.InterpreterResult run, PackageBuildOutcome outcome) {
    Map<String, Object> entry = new LinkedHashMap<>();
    switch (outcome) {
      case PackageBuildOutcome.Wheel wheel -> {
        entry.put("name", wheel.name());
        entry.put("version", wheel.version());
        entry.put("result", wheel.cached() ? "cached" : "built");
        putFileDetails(entry, wheel.file(), wheel.digest());
        wheel.checks().lacks().ifPresent(paths -> entry.put("lacks", paths));
        entry.put("lacks-libraries", wheel.checks().lacksLibraries());
        entry.put("copied", wheel.checks().copied());
        wheel.checks().load().ifPresent(loadResult -> putLoadResult(entry, loadResult));
      }
      case PackageBuildOutcome.Published wheel -> {
        entry.put("name", wheel.release().name().value());
        entry.put("version", wheel.release().version().toString());
        entry.put("result", "published");
        putFileDetails(entry, wheel.file(), wheel.digest());
      }
      case PackageBuildOutcome.Failed failure -> {
        entry.put("subject", failure.subject());
        entry.put("result", "failed");
        entry.put("problem", ProblemFormatter.lines(failure.problem()));
        failure.load().ifPresent(loadResult -> putLoadResult(entry, loadResult));
      }
    }
    entry.put("python", run.interpreter().version());
    entry.put("seconds", outcome.time().toMillis() / 1000.0);
    return entry;
  }

  private static void putFileDetails(Map<String, Object> entry, Path wheel, Digest digest) {
    entry.put("filename", String.valueOf(wheel.getFileName()));
    entry.put("sha256", digest.hash());
    entry.put("size", digest.size());
  }

  private static void putLoadResult(Map<String, Object> entry, WheelLoadResult loadResult) {
    Map<String, Object> load = new TreeMap<>();
    load.put("status", loadResult.status().jsonName());
    load.put("reason", loadResult.reason());
    load.put("imported", loadResult.imported());
    entry.put("load", load);
  }
}
