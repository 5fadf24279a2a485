package org.asaman.gate;

import java.util.Locale;

/// The ways in which a check can end, from worst to best.
public enum Outcome {
  /// asaman failed to look, or the input is broken. Nobody can accept that.
  ERROR,
  /// asaman saw something that the source does not explain. The user can accept it.
  STOPPED,
  /// asaman cannot look, by the nature of the thing.
  UNCHECKED,
  PASSED;

  public boolean fails() {
    return this == ERROR || this == STOPPED;
  }

  /// Returns the word in reports, which is `stopped` for both outcomes that fail.
  @Override
  public String toString() {
    return fails() ? "stopped" : name().toLowerCase(Locale.ROOT);
  }
}
