package org.asaman.rebuild.service;

/// Controls when `asaman verify` rebuilds a wheel locally instead of relying on signed results from
/// trusted builders.
public enum WhenToRebuildWheelLocally {
  /// Rebuilds a wheel locally only if attestations are missing, that is, if too few trusted
  /// builders have reproduced the wheel.
  MISSING,
  ALWAYS,
  NEVER
}
