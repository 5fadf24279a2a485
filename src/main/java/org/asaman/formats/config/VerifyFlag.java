package org.asaman.formats.config;

import java.util.Locale;

/// The boolean settings of `[tool.asaman.verify]`. Enabling one makes verification stricter.
public enum VerifyFlag {
  /// Also fails on notes, the minor findings that are otherwise only reported.
  STRICT,
  ALL_GROUPS,
  ALL_EXTRAS,
  REPOSITORY;

  /// Returns true if this flag only adds packages to verify, and so cannot fail a wheel that passes
  /// without it.
  public boolean selectsPackages() {
    return this == ALL_GROUPS || this == ALL_EXTRAS;
  }

  /// Returns the flag's key in the settings file, such as `all-groups`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
