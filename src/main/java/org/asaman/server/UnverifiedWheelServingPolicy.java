package org.asaman.server;

import java.util.Locale;
import org.asaman.host.index.DistributionFile;

/// How the server treats a wheel that has not been verified to match its source.
public enum UnverifiedWheelServingPolicy {
  /// Serves unverified wheels, and flags them on the status pages.
  WARN,
  /// Refuses downloads of files that differ from their source, and serves other unverified ones.
  BLOCK,
  /// Like `BLOCK`, and marks unverified wheels as yanked, so that installers use them only for a
  /// pinned version.
  AVOID,
  /// Refuses downloads of unverified wheels, and tells the client the reason.
  STRICT;

  /// Returns true if installers are kept from a wheel that is not verified, even if no difference
  /// is known.
  boolean avoidsUnverified() {
    return this == AVOID || this == STRICT;
  }

  /// Returns true if the server refuses to send a file that has not passed the gate.
  boolean refuses(DistributionFile file, UnverifiedWheelAndSdistFinder.Failure failure) {
    return this != WARN && (failure.differs() || (this == STRICT && file.isWheel()));
  }

  /// Returns true if a download must wait for the quick check.
  boolean checksFirst(UnverifiedWheelAndSdistFinder.Failure failure) {
    return this != WARN && failure.isUnseen();
  }

  /// Returns a sentence that explains this policy to users.
  public String description() {
    return switch (this) {
      case WARN -> "Unverified wheels are served too, and flagged here.";
      case BLOCK -> "Wheels that differ from their source are refused.";
      case AVOID ->
          "Wheels that differ from their source are refused. Other unverified wheels are installed"
              + " only if their exact version is required.";
      case STRICT -> "Unverified wheels are refused.";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
