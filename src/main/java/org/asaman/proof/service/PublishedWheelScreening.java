package org.asaman.proof.service;

import org.asaman.proof.result.policy.WheelVerificationVerdict;

/// Predicts, without a build, how `asaman verify wheels` will judge a published wheel.
///
/// @param verdict whether the wheel passes the comparison of its files with its sdist
public record PublishedWheelScreening(WheelVerificationVerdict verdict, Rebuild rebuild) {
  /// Whether `asaman verify wheels` also rebuilds the wheel. A rebuild overrides the verdict.
  public enum Rebuild {
    NONE,
    /// The wheel is rebuilt if possible. If the sdist does not build, `verdict` is the final
    /// result.
    ATTEMPTED,
    /// The wheel fails if the sdist does not build.
    REQUIRED
  }
}
