package org.asaman.formats.config;

import java.util.Locale;

/// The settings of `[tool.asaman.verify]` that make a run stricter if they are `true`.
public enum VerifyFlag {
  /// Notes fail too.
  STRICT,
  ALL_GROUPS,
  ALL_EXTRAS,
  REPOSITORY;

  /// Whether it only selects more packages, and so fails no wheel that passed without it.
  public boolean selectsPackages() {
    return this == ALL_GROUPS || this == ALL_EXTRAS;
  }

  /// The key in the settings.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
