package org.asaman.engine.toolchain;

import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.store.Resource;
import org.asaman.formats.config.PackageDefaults;

/// A revision of all that asaman itself adds to the bytes of a hermetic wheel. A lock names one,
/// and a released one never changes.
public enum BuildRules {
  /// That of locks in format 1.0, and of builds that are not hermetic.
  FIRST(() -> ""),
  /// Adds defaults, hardening, a fixed processor, Meson's downloads, normalized names and all that
  /// `shipping.py` does.
  SECOND(() -> Resource.text(BuildRules.class, "defaults.toml"));

  public static final BuildRules NEWEST = SECOND;

  @SuppressWarnings("ImmutableEnumChecker") // it is read once, when a build needs it
  private final Supplier<PackageDefaults> defaults;

  BuildRules(Supplier<String> toml) {
    defaults = new Lazy<>(() -> new PackageDefaults(toml.get()));
  }

  public static BuildRules parse(String number) {
    return Stream.of(values())
        .filter(rules -> rules.toString().equals(number))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "this asaman knows the build rules 1 to "
                    + NEWEST
                    + ", not "
                    + number
                    + "; upgrade asaman"));
  }

  public boolean isFirst() {
    return this == FIRST;
  }

  public PackageDefaults defaults() {
    return defaults.get();
  }

  @Override
  public String toString() {
    return switch (this) {
      case FIRST -> "1";
      case SECOND -> "2";
    };
  }
}
