package org.asaman.engine.toolchain.conda;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PackageDefaults;
import org.asaman.formats.resource.Resource;

/// A revision of everything that asaman itself does to affect the bytes of a hermetic wheel. A
/// build lock records its revision, so a released revision must never change.
public enum HermeticBuildRules {
  /// The revision used by build locks in format 1.0 and by non-hermetic builds.
  FIRST,
  /// Adds per-package default settings, compiler hardening, a fixed target CPU, pinned Meson wraps,
  /// normalized wheel names and the post-processing in `shipping.py`.
  SECOND("defaults.toml"),
  /// Adds more default settings, `-O3` in Python's compiler flags, aliases for zlib-ng and 64-bit
  /// OpenBLAS, library variants without ICU, and [#environmentVariables].
  THIRD("defaults.toml", "defaults-3.toml");

  public static final HermeticBuildRules NEWEST = THIRD;

  @SuppressWarnings("ImmutableEnumChecker") // only lazily loaded, never modified
  private final Map<LinuxTargetPlatform, Supplier<PackageDefaults>> defaults = new EnumMap<>(LinuxTargetPlatform.class);

  HermeticBuildRules(String... defaultsFiles) {
    for (LinuxTargetPlatform platform : LinuxTargetPlatform.values()) {
      defaults.put(
          platform,
          new Lazy<>(() ->
              new PackageDefaults(
                  Stream.of(defaultsFiles)
                      .map(file -> Resource.text("engine/toolchain/" + file))
                      .toList(),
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

  /// Returns true if a toolchain spec must state this revision as `rules=N`. A spec without `rules`
  /// uses [#FIRST].
  public boolean isExplicitInSpec() {
    return this != FIRST;
  }

  /// Returns true if the build lock uses format 2.0, which has a target for each Python.
  public boolean hasLockTargets() {
    return this != FIRST;
  }

  /// Returns true if the compilers are configured with hardening flags and a fixed target CPU.
  public boolean configuresCompilers() {
    return this != FIRST;
  }

  /// Returns true if `shipping.py` adds licences and data files to a wheel and excludes system
  /// libraries.
  public boolean bundlesExtraFiles() {
    return this != FIRST;
  }

  public boolean pinsMesonWraps() {
    return this != FIRST;
  }

  public boolean normalizesWheelNames() {
    return this != FIRST;
  }

  /// Returns true if a wheel that fails to load fails the build, instead of causing a warning.
  public boolean requiresLoadTest() {
    return this != FIRST;
  }

  /// Returns true if a build lock may pin a library under the name that the source declares, even
  /// though `needs.tsv` maps that name to other packages.
  public boolean allowsUnmappedLibraries() {
    return this == FIRST;
  }

  /// Returns true if extension modules are compiled with `-O3`, as in the manylinux images, and can
  /// find zlib-ng and 64-bit OpenBLAS under the names they expect.
  boolean optimizesExtensions() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns true if the solver should prefer library variants that do not depend on ICU.
  boolean avoidsIcu() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns the environment variables that this revision sets in every build for `platform`.
  Map<String, String> environmentVariables(LinuxTargetPlatform platform) {
    Map<String, String> variables = new HashMap<>();
    if (compareTo(THIRD) >= 0) {
      // Force Cargo to print its progress counter, which it omits without a terminal.
      variables.put("CARGO_TERM_PROGRESS_WHEN", "always");
      variables.put("CARGO_TERM_PROGRESS_WIDTH", "80");
      if (platform == LinuxTargetPlatform.LINUX_AARCH64) {
        // jemalloc aborts if the page size exceeds the one it was built for. Arm pages can be 64
        // KiB.
        variables.put("JEMALLOC_SYS_WITH_LG_PAGE", "16");
      }
    }
    return variables;
  }

  public PackageDefaults defaults(LinuxTargetPlatform platform) {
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
