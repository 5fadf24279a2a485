package org.asaman.check.result.policy;

/// The word with which reports sum up the verdicts on one comparison.
public enum PolicyDecisionStatus {
  /// The result meets the policy's requirements.
  PASSES,
  /// The result would fail, but the user has listed it in the `allow` setting.
  ALLOWED,
  /// The result would fail, but the user has accepted every finding.
  ACCEPTED,
  /// There is nothing to compare, for example because the release has no wheel and the installer
  /// builds the sdist itself.
  NOT_COUNTED,
  /// No mismatch was found, but too few trusted builders confirm the wheel.
  UNCONFIRMED,
  FAILS
}
