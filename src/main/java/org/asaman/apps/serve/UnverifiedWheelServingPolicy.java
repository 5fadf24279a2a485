package org.asaman.apps.serve;

import java.util.Locale;

/// What becomes of a wheel that is not proven to match its source.
public enum UnverifiedWheelServingPolicy {
  /// It is served, and flagged on the pages.
  WARN,
  /// It is yanked: installers take it only where it is pinned.
  AVOID,
  /// It is refused, with the reason.
  STRICT;

  /// What installers get, for people.
  public String description() {
    return switch (this) {
      case WARN -> "Wheels that are not proven are served too, and flagged here.";
      case AVOID -> "Wheels that are not proven are installed only if they are pinned.";
      case STRICT -> "Wheels that are not proven are refused.";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
