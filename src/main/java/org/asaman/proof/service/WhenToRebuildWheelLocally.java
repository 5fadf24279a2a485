package org.asaman.proof.service;

/// Controls when `asaman verify` rebuilds a wheel locally instead of relying on signed results from
/// trusted builders.
public enum WhenToRebuildWheelLocally {
  /// Rebuilds a wheel locally only if the required number of matching attestations from trusted
  /// builders is missing.
  MISSING,
  ALWAYS,
  NEVER
}
