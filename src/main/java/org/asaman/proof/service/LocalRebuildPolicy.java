package org.asaman.proof.service;

/// Controls when `asaman verify` rebuilds a wheel locally instead of relying on signed results from
/// trusted builders.
public enum LocalRebuildPolicy {
  /// Rebuilds a wheel locally only if too few trusted builders have signed matching results for
  /// that wheel.
  MISSING,
  ALWAYS,
  NEVER
}
