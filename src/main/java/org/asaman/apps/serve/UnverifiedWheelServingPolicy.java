package org.asaman.apps.serve;

import java.util.Locale;

/// How the server treats a wheel that has not been verified to match its source.
public enum UnverifiedWheelServingPolicy {
  /// Serves unverified wheels, and flags them on the status pages.
  WARN,
  /// Marks unverified wheels as yanked, so that installers use them only for a pinned version.
  AVOID,
  /// Refuses downloads of unverified wheels, and tells the client the reason.
  STRICT;

  /// Returns a sentence that explains this policy to users.
  public String description() {
    return switch (this) {
      case WARN -> "Unverified wheels are served too, and flagged here.";
      case AVOID -> "Unverified wheels are installed only if their exact version is required.";
      case STRICT -> "Unverified wheels are refused.";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
