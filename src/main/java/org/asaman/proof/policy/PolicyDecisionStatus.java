package org.asaman.proof.policy;

/// Whether a link passes, and why. Only the last two fail a run.
public enum PolicyDecisionStatus {
  /// It is good enough.
  PASSES,
  /// An exception in the settings allows it.
  ALLOWED,
  /// The file of accepted findings has all that was found.
  ACCEPTED,
  /// The release has no wheel, so the installer builds the sdist itself.
  NOT_COUNTED,
  /// Nothing is known against it, but too few trusted builders confirm it.
  UNCONFIRMED,
  FAILS
}
