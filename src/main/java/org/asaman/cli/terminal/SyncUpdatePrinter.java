package org.asaman.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.host.files.SettingsFiles;
import org.asaman.report.TextReportSink;
import org.asaman.report.VerificationReport;
import org.asaman.report.VerificationReportTextPrinter;
import org.asaman.report.VerifyCommandLine;
import org.asaman.sync.SyncStoppedException;

/// Prints the package updates that `asaman sync` has checked. If the sync was stopped, prints every
/// stop, with hints on how to undo or accept it.
///
/// @param input the application's lock or requirements file
/// @param command the command line of the sync
/// @param diffOptions the options with which `asaman diff` finds the same lock file and indexes
public record SyncUpdatePrinter(
    Console console, Path input, List<String> command, List<String> diffOptions, boolean verbose) {
  /// Prints the table of the package updates that did not stop the sync.
  public void printPassed(VerificationRunResult updates) {
    printRows(updates, console.resultReportOutput());
  }

  private void printRows(VerificationRunResult updates, TextReportSink output) {
    Path settings = ProjectDependencyFiles.settingsLookupPath(input);
    VerificationReport report =
        VerificationReport.of(
            updates,
            List.of(),
            settingsFile(),
            VerifyCommandLine.forProject(AcceptedFindingsFile.pathFor(settings), diffOptions));
    new VerificationReportTextPrinter(output, /* quiet= */ false, verbose, console.isCi())
        .printUpdatesOfSync(report);
  }

  private PackageSettingsFile settingsFile() {
    return SettingsFiles.beside(ProjectDependencyFiles.settingsLookupPath(input))
        .orDefaultIfFileMissing()
        .settingsFile();
  }

  public void printStopped(SyncStoppedException stopped) {
    VerificationRunResult run = stopped.run();
    boolean isBacklog = stopped.subject() == SyncStoppedException.Subject.BACKLOG;
    List<WheelVerificationVerdict> stops =
        run.evaluatedWheels().stream().filter(WheelVerificationVerdict::fails).toList();
    Map<Release, UpdateCheckResult> updates =
        new VerificationRunResult(
                stops.stream().filter(stop -> stop.findWait().isEmpty()).toList(), run.coverage())
            .updates();
    boolean hasOnlyUpdates = stops.stream().allMatch(stop -> stop.result().update().isPresent());
    long packageCount = stops.stream().map(stop -> stop.result().displayName()).distinct().count();
    console.error(
        Message.of(
            (isBacklog
                    ? "the comparison with git failed for "
                    : hasOnlyUpdates ? "stopped the update of " : "stopped the sync because of ")
                + ProblemFormatter.pluralize(packageCount, "package")));
    printRows(run, console.messagePrinter().toReportOutput());
    for (WheelVerificationVerdict stop : stops) {
      if (stop.wheelDecision().needsAllowEntry()) {
        console.hint(
            stop.suggestAllowEntry(stop.result().wheelComparison().label(), settingsFile()));
      }
    }
    String published =
        stops.stream()
            .filter(stop -> stop.result().quickCheck().isPresent())
            .map(stop -> stop.result().artifact().normalizedName())
            .distinct()
            .collect(Collectors.joining(","));
    if (!published.isEmpty()) {
      console.hint(
          Hint.command(
              "to build from source instead, run",
              "asaman",
              "sync",
              "--no-binary",
              published,
              input));
    }
    if (isBacklog) {
      console.hint(Hint.of("the next `--check-all` repeats only the releases that did not pass"));
    } else if (!updates.isEmpty()) {
      console.hint(suggestUndo(updates));
    }
    if (!AcceptedFindingsUpdatePlanner.findAcceptable(stops).isEmpty()
        && !command.contains("--accept")) {
      console.hint(
          Hint.command(
              hasOnlyUpdates && !isBacklog
                  ? "if you have reviewed the change and trust it, run"
                  : "if you have reviewed all of this and accept it, run",
              Stream.concat(
                      command.stream().filter(argument -> !argument.equals("--locked")),
                      Stream.of("--accept", "--reason", "WHY"))
                  .toList()));
    }
  }

  private Hint suggestUndo(Map<Release, UpdateCheckResult> updates) {
    List<Release> previousReleases = new ArrayList<>();
    updates.forEach((release, result) ->
        result
            .previous()
            .filter(version -> !version.equals(release.version()))
            .ifPresent(version -> previousReleases.add(new Release(release.name(), version))));
    return previousReleases.size() == updates.size()
        ? PackageManager.of(input)
            .lockAdapter()
            .pinHint("to stay on the old release", input, previousReleases)
        : Hint.of("to stay with what you have, undo the change of " + input);
  }
}
