package org.asaman.proof.result;

import java.util.Locale;

/// The verdict on an update or on one of its files, worst first.
public enum UpdateOutcome {
  STOPPED,
  UNCHECKED,
  PASSED;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
