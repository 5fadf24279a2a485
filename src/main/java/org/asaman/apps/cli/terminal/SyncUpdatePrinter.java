package org.asaman.apps.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.apps.report.TextReportSink;
import org.asaman.apps.report.VerificationReport;
import org.asaman.apps.report.VerificationReportTextPrinter;
import org.asaman.apps.report.VerifyCommandLine;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.proof.result.policy.VerificationRunResult;
import org.asaman.proof.result.policy.WheelVerificationVerdict;

/// Prints the package updates that `asaman sync` has checked. If an update stopped the sync, also
/// prints hints on how to undo or accept it.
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
            UnixFileOwnership.readConfigBeside(settings).orDefaultIfFileMissing().settingsFile(),
            VerifyCommandLine.forProject(AcceptedFindingsFile.pathFor(settings), diffOptions));
    new VerificationReportTextPrinter(output, /* quiet= */ false, verbose, console.isCi())
        .printUpdatesOfSync(report);
  }

  public void printStopped(VerificationRunResult updates) {
    Map<Release, UpdateCheckResult> results =
        new VerificationRunResult(
                updates.evaluatedWheels().stream().filter(WheelVerificationVerdict::fails).toList(),
                updates.coverage())
            .updates();
    console.error(
        Message.of(
            "stopped the update of " + ProblemFormatter.pluralize(results.size(), "package")));
    printRows(updates, console.messagePrinter().toReportOutput());
    List<Release> previousReleases = new ArrayList<>();
    results.forEach((release, result) ->
        result
            .previous()
            .filter(version -> !version.equals(release.version()))
            .ifPresent(version -> previousReleases.add(new Release(release.name(), version))));
    PackageManager manager = PackageManager.of(input);
    console.hint(
        previousReleases.size() == results.size()
            ? manager.lockAdapter().pinHint("to stay on the old release", input, previousReleases)
            : Hint.of("to stay with what you have, undo the change of " + input));
    if (!AcceptedFindingsUpdatePlanner.findAcceptable(updates.evaluatedWheels()).isEmpty()
        && !command.contains("--accept")) {
      console.hint(
          Hint.command(
              "if you have reviewed the change and trust it, run",
              Stream.concat(command.stream(), Stream.of("--accept", "--reason", "WHY")).toList()));
    }
    console.hint(
        Hint.of(
            "most attacks are found within days, so let new releases wait with uv's `exclude-newer = \"3 days\"`"));
  }
}
