package org.asaman.engine.toolchain;

import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.index.Lazy;
import org.asaman.formats.config.PackageDefaults;
import org.asaman.formats.resource.Resource;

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

  /// Whether a toolchain names this revision. One that names none has the first.
  public boolean isNamed() {
    return this != FIRST;
  }

  /// Whether its lock has format 2.0, with a target for each Python.
  public boolean hasLockTargets() {
    return this != FIRST;
  }

  /// Whether the compilers harden their code, and build for one fixed processor.
  public boolean configuresCompilers() {
    return this != FIRST;
  }

  /// Whether `shipping.py` adds licences and data files to a wheel, and leaves out system
  /// libraries.
  public boolean shipsFiles() {
    return this != FIRST;
  }

  public boolean pinsMesonWraps() {
    return this != FIRST;
  }

  public boolean normalizesWheelNames() {
    return this != FIRST;
  }

  /// Whether a wheel that does not load is a failed build, and not just a warning.
  public boolean requiresLoading() {
    return this != FIRST;
  }

  /// Whether a lock may pin a library by the very name that the source gives it.
  public boolean allowsUnmappedLibraries() {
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
