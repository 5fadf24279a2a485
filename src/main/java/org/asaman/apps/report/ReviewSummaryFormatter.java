package org.asaman.apps.report;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.policy.VerificationRunResult;

/// Formats the lines in which `asaman review` lists the lock files that it skipped and the archives
/// that it read.
record ReviewSummaryFormatter(VerificationRunResult run) {
  /// Returns a line for each lock file that was not reviewed, and for each loosened setting.
  List<String> formatLines() {
    return Stream.concat(
            run.coverage().unreviewedFiles().stream()
                .map(file ->
                    DisplayTextSanitizer.escape(
                        "not reviewed: " + file.file() + ": " + file.detail())),
            VerificationSummaryFormatter.formatLoosenedSettings(run.coverage()).stream())
        .toList();
  }

  /// Returns a `read FILE` line for each wheel or sdist that the review read. Shown only with `-v`.
  List<String> listReadFiles() {
    return run.results().stream()
        .filter(result -> result.isScreened() || result.hasCause(VerificationResultCause.NO_WHEEL))
        .map(result ->
            result.isScreened()
                ? "read " + result.artifact().filename()
                : "read the source distribution that an installer would build of "
                    + result.artifact().name())
        .distinct()
        .sorted()
        .toList();
  }
}
