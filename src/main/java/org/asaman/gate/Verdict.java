package org.asaman.gate;

import java.util.Optional;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;

/// The gate's verdict on one observation.
///
/// @param row the row of the table that fits the observation
/// @param unwaived the row's outcome in this run, which depends on `--strict`
/// @param key what a waiver must name; empty if the outcome needs no waiver, or allows none
/// @param waiver the user's waiver that covers the observation
public record Verdict(
    Observation observation,
    Table.Row row,
    Outcome unwaived,
    Optional<WaiverKey> key,
    Optional<Waiver> waiver) {
  /// Returns the final outcome. What a waiver covers passes only if the user has seen its content.
  public Outcome outcome() {
    return waiver
        .map(used ->
            used.coversAnyContent() || isUnreadArchive() ? Outcome.UNCHECKED : Outcome.PASSED)
        .orElse(unwaived);
  }

  public Reason reason() {
    return waiver
        .filter(_ -> !isUnreadArchive())
        .map(used -> used.coversAnyContent() ? Reason.PATTERN : Reason.ACCEPTED)
        .orElse(row.reason());
  }

  private boolean isUnreadArchive() {
    return observation.has(Fact.HAS_NO_FILE) || observation.has(Fact.UNREAD_WHEEL);
  }

  public boolean fails() {
    return outcome().fails();
  }

  /// Returns true if `--accept` can turn this verdict into a pass.
  public boolean canBeAccepted() {
    return fails() && key.isPresent() && row.waivedBy() != Table.WaivedBy.ALLOW_ENTRY;
  }
}
