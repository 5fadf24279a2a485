package org.asaman.proof.verify;

/// When `asaman verify` rebuilds a wheel here.
public enum RebuildMode {
  /// Where too few trusted builders agree on it.
  MISSING,
  ALWAYS,
  NEVER
}
