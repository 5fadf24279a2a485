package org.asaman.proof.verify;

import org.asaman.formats.config.VerifyConfig;

/// What the [Policy] says of one result.
public sealed interface Decision {
  /// It is good enough.
  record Passes() implements Decision {}

  /// An exception in the settings accepts it.
  record Allowed(VerifyConfig.Allowed exception) implements Decision {}

  /// The project has accepted all that was found.
  record Settled() implements Decision {}

  /// The release has no wheel, so the installer builds the source itself.
  record NotCounted() implements Decision {}

  /// Nothing is known against it, but too few trusted builders confirm it.
  record Unconfirmed() implements Decision {}

  /// It is not good enough.
  ///
  /// @param allowable whether an exception would accept it
  record Fails(boolean allowable) implements Decision {}

  default boolean isFailure() {
    return this instanceof Fails || this instanceof Unconfirmed;
  }
}
