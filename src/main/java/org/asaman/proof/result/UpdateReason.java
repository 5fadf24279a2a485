package org.asaman.proof.result;

import static org.asaman.proof.result.UpdateOutcome.PASSED;
import static org.asaman.proof.result.UpdateOutcome.STOPPED;
import static org.asaman.proof.result.UpdateOutcome.UNCHECKED;

import java.util.Locale;

/// Why a file of an update gets its verdict, worst first. Reports identify each reason by a stable
/// ID, such as `machine-code`.
///
/// `VerdictTable` in the update check chooses the reason. Only [#ACCEPTED] and [#PATTERN] come
/// later, when the policy applies the user's decisions.
public enum UpdateReason {
  TRIPWIRE(STOPPED),
  STARTUP_FILE(STOPPED),
  HIDES_MODULE(STOPPED),
  FIRST_MACHINE_CODE(STOPPED),
  UNREAD_SUBMODULE(STOPPED),
  UNEXPLAINED(STOPPED),

  MISSING_FILE(UNCHECKED),
  UNCONFIRMED_REPOSITORY(UNCHECKED),
  NO_COMMIT(UNCHECKED),
  MACHINE_CODE(UNCHECKED),
  UNREAD_WHEEL(UNCHECKED),
  MACHINE_CODE_SOURCE(UNCHECKED),
  UNREADABLE_MODULE(UNCHECKED),
  GENERATED(UNCHECKED),
  NEW_GENERATED(UNCHECKED),
  PATTERN(UNCHECKED),
  NEVER_LOADED(UNCHECKED),

  ACCEPTED(PASSED),
  PATCH(PASSED),
  UNCHANGED(PASSED),
  NOT_BUILT(PASSED),
  NO_EFFECT(PASSED),
  BUILT(PASSED),
  RULE(PASSED),
  COMMIT(PASSED);

  private final UpdateOutcome outcome;

  UpdateReason(UpdateOutcome outcome) {
    this.outcome = outcome;
  }

  public UpdateOutcome outcome() {
    return outcome;
  }

  /// Whether the file is a generated one, which stops its update with `--strict`.
  public boolean isGenerated() {
    return this == GENERATED || this == NEW_GENERATED;
  }

  /// Whether a report lists the files with this reason by name. For other unchecked files, the
  /// update's row is enough.
  public boolean isNamedInReport() {
    return isGenerated() || this == NEVER_LOADED;
  }

  /// Whether the file is a published binary that nothing has checked.
  public boolean isMachineCode() {
    return this == MACHINE_CODE || this == FIRST_MACHINE_CODE;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
