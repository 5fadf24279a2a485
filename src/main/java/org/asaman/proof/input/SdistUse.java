package org.asaman.proof.input;

/// Who may build the sdist of a release whose wheel gets installed here.
public enum SdistUse {
  /// Nobody builds the sdist, and another check compares the wheel with it. The update check uses
  /// it only to find the commit.
  IGNORED,
  /// The lock does not allow the sdist, or it gets a check of its own.
  NONE,
  /// Every platform has a wheel, so only an installer with `--no-binary` builds the sdist.
  SPARE,
  /// Some other platform has no wheel.
  OTHER_PLATFORMS
}
