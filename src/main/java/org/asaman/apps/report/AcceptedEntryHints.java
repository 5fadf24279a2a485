package org.asaman.apps.report;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.Hint;

/// Offers the entries of `asaman-accepted.toml` that accept a stopped update, so that a reviewer
/// needs only a browser.
final class AcceptedEntryHints {
  private static final int MAX_ENTRIES = 40;

  /// The missing files that an earlier hint of this report has offered to create.
  private final Set<Path> offeredFiles = new HashSet<>();

  /// Returns empty if nothing can be accepted.
  Optional<Hint> forUpdate(UpdateRow row, VerificationReport report) {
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
    // Only one entry may start the file, or else pasting all of them would repeat its first line.
    boolean startsFile = !exists && offeredFiles.add(file);
    return Optional.of(
        Hint.snippet(
            "if you trust this update, put your reason in place of WHY, and "
                + (startsFile
                    ? "create " + file + " with this text"
                    : "add this to the end of " + file)
                + (exists || startsFile ? "" : ", which must start with `version = 1`"),
            AcceptedFindingsFile.renderEntries(entries, startsFile)));
  }
}
