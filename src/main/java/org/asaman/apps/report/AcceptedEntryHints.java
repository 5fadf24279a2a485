package org.asaman.apps.report;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.Hint;

/// Offers the entries of `asaman-accepted.toml` that accept a stopped update, so that a reviewer
/// needs only a browser.
final class AcceptedEntryHints {
  private static final int MAX_ENTRIES = 40;

  private AcceptedEntryHints() {}

  /// Returns empty if nothing can be accepted.
  static Optional<Hint> forUpdate(UpdateRow row, VerificationReport report) {
    List<AcceptedFinding> entries = row.suggestEntries("WHY");
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    if (entries.size() > MAX_ENTRIES) {
      return Optional.of(
          Hint.of(
              "this update needs %s entries, so accept it with `asaman review --accept` or `asaman sync --accept`"
                  .formatted(entries.size())));
    }
    Path file = report.command().acceptedFindingsFile().apply(row.firstResult());
    boolean exists = Files.exists(file);
    return Optional.of(
        Hint.snippet(
            "if you trust this update, put your reason in place of WHY, and "
                + (exists ? "add this to the end of " + file : "create " + file + " with this text")
                + (row.hasGeneratedFiles() ? " (its pattern covers later releases too)" : ""),
            AcceptedFindingsFile.renderEntries(entries, /* startsFile= */ !exists)));
  }
}
