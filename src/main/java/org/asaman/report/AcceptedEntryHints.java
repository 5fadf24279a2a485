package org.asaman.report;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.Hint;

/// Creates hints with the text to paste into `asaman-accepted.toml` to accept the stopped updates.
/// A reviewer can then accept an update in the browser, without running asaman.
final class AcceptedEntryHints {
  private AcceptedEntryHints() {}

  /// Returns one hint for each `asaman-accepted.toml` that needs new entries.
  static List<Hint> forReport(VerificationReport report) {
    Map<Path, List<AcceptedFinding>> entriesByFile = new LinkedHashMap<>();
    for (UpdateRow row : report.updates()) {
      List<AcceptedFinding> entries = row.suggestEntries("WHY");
      if (!entries.isEmpty()) {
        entriesByFile
            .computeIfAbsent(
                report.command().acceptedFindingsFile().apply(row.firstResult()),
                _ -> new ArrayList<>())
            .addAll(entries);
      }
    }
    return entriesByFile.entrySet().stream()
        .map(file -> createHint(file.getKey(), file.getValue()))
        .toList();
  }

  private static Hint createHint(Path file, List<AcceptedFinding> entries) {
    boolean exists = Files.exists(file);
    return Hint.snippet(
        "to accept an update that you trust, put your reason in place of WHY, and "
            + (exists
                ? "add its entry to the end of " + file
                : "create " + file + " with this text"),
        AcceptedFindingsFile.renderEntries(entries, !exists));
  }
}
