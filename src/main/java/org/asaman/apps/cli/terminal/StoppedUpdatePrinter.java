package org.asaman.apps.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.apps.report.VerificationFixSuggester;
import org.asaman.apps.report.VerificationReport;
import org.asaman.apps.report.VerificationReportTextPrinter;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.UpdateSummary;
import org.asaman.proof.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.proof.result.policy.VerificationRunResult;

/// Explains why a sync stopped a package update, and how to undo or accept that update.
///
/// @param input the application's lock or requirements file
/// @param command the command line of the sync
public record StoppedUpdatePrinter(
    Console console, Path input, PackageSettingsFile settingsFile, List<String> command, boolean verbose) {
  public void print(VerificationRunResult updates) {
    Map<Release, UpdateCheckResult> results = UpdateSummary.of(updates.results()).results();
    List<String> names = new ArrayList<>();
    results.forEach((release, result) ->
        names.add(
            release.displayName()
                + result.previous().map(version -> " (from " + version + ")").orElse("")));
    console.error(Message.of("stopped the update to " + ProblemFormatter.abbreviateList(names, 8)));
    VerificationReport report = VerificationReport.of(updates);
    new VerificationReportTextPrinter(
            console.messagePrinter().toReportOutput(), /* quiet= */ true, verbose)
        .print(report);
    List<Release> previousReleases = new ArrayList<>();
    results.forEach((release, result) ->
        result
            .previous()
            .filter(version -> !version.equals(release.version()))
            .ifPresent(version -> previousReleases.add(new Release(release.name(), version))));
    VerificationFixSuggester.suggestRepositorySettings(report, settingsFile).forEach(console::hint);
    PackageManager manager = PackageManager.of(input);
    console.hint(
        previousReleases.size() == results.size()
            ? manager.lockAdapter().pinHint("to stay on the old release", input, previousReleases)
            : Hint.of("to stay with what you have, undo the change of " + input));
    if (!AcceptedFindingsUpdatePlanner.findUnacceptedViolations(updates.evaluatedWheels()).isEmpty()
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
