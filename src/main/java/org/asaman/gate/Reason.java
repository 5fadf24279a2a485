package org.asaman.gate;

import java.util.Locale;

/// The reason for a verdict. Reports identify each reason by a stable ID, such as `machine-code`,
/// and list files of the same outcome in this order.
public enum Reason {
  // The reasons of files.
  TRIPWIRE,
  STARTUP_FILE,
  HIDES_MODULE,
  FIRST_MACHINE_CODE,
  UNREAD_SUBMODULE,
  UNEXPLAINED,
  MISSING_FILE,
  UNCONFIRMED_REPOSITORY,
  NO_COMMIT,
  MACHINE_CODE,
  UNREAD_WHEEL,
  MACHINE_CODE_SOURCE,
  UNREADABLE_MODULE,
  GENERATED,
  NEW_GENERATED,
  PATTERN,
  ACCEPTED,
  PATCH,
  UNCHANGED,
  NOT_BUILT,
  IN_WHEEL,
  NO_EFFECT,
  BUILT,
  RULE,
  COMMIT,
  // The other reasons of releases.
  UNREACHABLE,
  UNREADABLE,
  OTHER_REPOSITORY,
  DOUBTFUL_COMMIT,
  OLDER_COMMIT,
  LOST_SDIST,
  LOST_ATTESTATION,
  OTHER_INDEX,
  HIDDEN_REQUIREMENT,
  UNPINNED_DEPENDENCY,
  YANKED,
  YOUNG,
  // The other reasons of wheels and runs.
  MATCHES,
  NOT_COUNTED,
  QUARANTINED,
  ALTERED,
  OTHER_INPUTS,
  OTHER_SOURCE,
  UNCONFIRMED,
  WITHDRAWN,
  OTHER_INSTRUCTIONS,
  NEW_CAPABILITY,
  NOT_REVIEWED,
  NOTHING_VERIFIED,
  OFFLINE;

  /// Returns true if the reason is that the publisher's release process generates the file.
  public boolean isGenerated() {
    return this == GENERATED || this == NEW_GENERATED;
  }

  /// Returns true if the reason is that the release has published machine code, as the old one had.
  public boolean isAboutMachineCode() {
    return this == MACHINE_CODE || this == MACHINE_CODE_SOURCE || this == UNREAD_WHEEL;
  }

  /// Returns true if a file with this reason can stop a run that builds the sdist, or is strict.
  public boolean mayStopAnotherRun() {
    return isGenerated() || this == NOT_BUILT || this == MACHINE_CODE_SOURCE;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
