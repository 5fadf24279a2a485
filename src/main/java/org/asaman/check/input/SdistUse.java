package org.asaman.check.input;

/// Whether any installer may build a release's sdist, given that this machine installs a wheel.
public enum SdistUse {
  /// The sdist is never built, and a separate check compares the wheel with it. The update check
  /// reads the sdist only to find the release's git commit.
  IGNORED,
  /// The lock does not allow the sdist, or the sdist is checked as a separate file of the update.
  NONE,
  /// Every platform has a wheel, so only an installer with `--no-binary` builds the sdist.
  SPARE,
  /// The sdist may be built on other platforms, because there is no wheel for all platforms.
  OTHER_PLATFORMS
}
