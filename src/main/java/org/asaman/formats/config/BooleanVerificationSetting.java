package org.asaman.formats.config;

import java.util.Locale;

/// The boolean settings of `[tool.asaman.verify]`. Enabling one makes verification stricter.
public enum BooleanVerificationSetting {
  /// Makes verification fail even on minor findings, which are normally only printed.
  STRICT,
  ALL_GROUPS,
  ALL_EXTRAS,
  REPOSITORY,
  /// Makes `asaman verify --since` run the check of updates on published wheels too.
  CHECK_UPDATES;

  /// Returns true if this flag only adds packages to verify, so it cannot fail a wheel that passed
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
