package org.asaman.proof.verify;

/// When `asaman verify` rebuilds a wheel here.
public enum LocalRebuildPolicy {
  /// Where too few trusted builders agree on it.
  MISSING,
  ALWAYS,
  NEVER
}
