package org.asaman.proof.result;

import java.util.Locale;

/// The verdict on a dependency update or on one of its files. The constants are ordered from worst
/// to best.
public enum UpdateOutcome {
  STOPPED,
  UNCHECKED,
  PASSED;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
