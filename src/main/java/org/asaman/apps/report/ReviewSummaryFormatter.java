package org.asaman.apps.report;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.policy.VerificationRunResult;

/// Says what `asaman review` has left out, and which files it has read.
record ReviewSummaryFormatter(VerificationRunResult run) {
  /// Returns the files that were not reviewed, and the changed settings.
  List<String> formatLines() {
    return Stream.concat(
            run.coverage().unreviewedFiles().stream()
                .map(file ->
                    DisplayTextSanitizer.escape(
                        "not reviewed: " + file.file() + ": " + file.detail())),
            VerificationSummaryFormatter.formatLoosenedSettings(run.coverage()).stream())
        .toList();
  }

  /// Returns the lines for `-v`.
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
