package org.asaman.engine.toolchain.conda;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.formats.config.PackageDefaults;
import org.asaman.formats.resource.Resource;

/// A revision of all that asaman itself adds to the bytes of a hermetic wheel. A lock names one,
/// and a released one never changes.
public enum HermeticBuildRules {
  /// That of locks in format 1.0, and of builds that are not hermetic.
  FIRST,
  /// Adds defaults, hardening, a fixed processor, Meson's downloads, normalized names and all that
  /// `shipping.py` does.
  SECOND("defaults.toml"),
  /// Adds more defaults, `-O3` in Python's flags, the usual names of zlib-ng and the 64-bit
  /// OpenBLAS, libraries without ICU, and [#variables].
  THIRD("defaults.toml", "defaults-3.toml");

  public static final HermeticBuildRules NEWEST = THIRD;

  @SuppressWarnings("ImmutableEnumChecker") // they are read once, when a build needs them
  private final Map<Platform, Supplier<PackageDefaults>> defaults = new EnumMap<>(Platform.class);

  HermeticBuildRules(String... files) {
    for (Platform platform : Platform.values()) {
      defaults.put(
          platform,
          new Lazy<>(() ->
              new PackageDefaults(
                  Stream.of(files).map(file -> Resource.text("engine/toolchain/" + file)).toList(),
                  platform.toString())));
    }
  }

  public static HermeticBuildRules parse(String number) {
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

  /// Whether extension modules are optimized as in the manylinux images, and find their libraries.
  boolean optimizesExtensions() {
    return compareTo(THIRD) >= 0;
  }

  /// Whether new pins prefer the variant of a library that does not need ICU.
  boolean avoidsIcu() {
    return compareTo(THIRD) >= 0;
  }

  /// The environment variables that each build for a platform gets.
  Map<String, String> variables(Platform platform) {
    Map<String, String> variables = new HashMap<>();
    if (compareTo(THIRD) >= 0) {
      // Without a terminal, Cargo would not print the number of its steps.
      variables.put("CARGO_TERM_PROGRESS_WHEN", "always");
      variables.put("CARGO_TERM_PROGRESS_WIDTH", "80");
      if (platform == Platform.LINUX_AARCH64) {
        // jemalloc aborts on larger pages than it was built for, and Arm's have up to 64 KiB.
        variables.put("JEMALLOC_SYS_WITH_LG_PAGE", "16");
      }
    }
    return variables;
  }

  public PackageDefaults defaults(Platform platform) {
    return Objects.requireNonNull(defaults.get(platform)).get();
  }

  @Override
  public String toString() {
    return switch (this) {
      case FIRST -> "1";
      case SECOND -> "2";
      case THIRD -> "3";
    };
  }
}
