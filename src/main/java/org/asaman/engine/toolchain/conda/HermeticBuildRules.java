package org.asaman.engine.toolchain.conda;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.resource.ClasspathResources;

/// A numbered revision of the compiler flags, default settings and post-processing that asaman
/// applies to hermetic builds.
///
/// Never change a released revision. Lock files refer to it by number, and must keep producing
/// identical wheels.
public enum HermeticBuildRules {
  /// The original rules, used by build locks in format 1.0. Also the default when a build is not
  /// hermetic.
  FIRST,
  /// Revision 2 adds:
  /// - default settings for well-known packages
  /// - compiler hardening and a fixed target CPU
  /// - pinned Meson subprojects
  /// - normalized wheel names
  /// - license files for the libraries bundled in a wheel
  /// - the `include` setting, which adds files to a wheel
  SECOND("defaults.toml"),
  /// Revision 3 of the build rules adds:
  /// - default settings for more packages
  /// - `-O3` for extension modules
  /// - file name aliases, so that builds find zlib-ng and 64-bit OpenBLAS
  /// - a preference for conda packages that do not depend on the large ICU library
  /// - more environment variables for builds
  THIRD("defaults.toml", "defaults-3.toml");

  public static final HermeticBuildRules NEWEST = THIRD;

  @SuppressWarnings("ImmutableEnumChecker") // only lazily loaded, never modified
  private final Map<LinuxTargetPlatform, Supplier<BuiltInPackageSettings>> defaults =
      new EnumMap<>(LinuxTargetPlatform.class);

  HermeticBuildRules(String... defaultsFiles) {
    for (LinuxTargetPlatform platform : LinuxTargetPlatform.values()) {
      defaults.put(
          platform,
          new Lazy<>(() ->
              new BuiltInPackageSettings(
                  Stream.of(defaultsFiles)
                      .map(file -> ClasspathResources.text("engine/toolchain/" + file))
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

  /// Returns true if a toolchain string must include the version of these rules, like `rules=2` in
  /// `python=3.13,rules=2`. Version 1 is the default and is omitted.
  public boolean isExplicitInSpec() {
    return this != FIRST;
  }

  /// Returns true if one build lock can cover several Python versions and platforms.
  public boolean supportsMultiTargetLock() {
    return this != FIRST;
  }

  /// Returns true if the compilers are configured with hardening flags and a fixed target CPU.
  public boolean configuresCompilers() {
    return this != FIRST;
  }

  /// Returns true if repairing a wheel also adds license files to it, and applies the `include` and
  /// `system-libraries` settings.
  public boolean bundlesExtraFiles() {
    return this != FIRST;
  }

  public boolean pinsMesonWraps() {
    return this != FIRST;
  }

  public boolean normalizesWheelNames() {
    return this != FIRST;
  }

  /// Returns true if a failure to import the built wheel is an error rather than a warning.
  public boolean requiresLoadTest() {
    return this != FIRST;
  }

  /// Returns true if the build lock may pin a library that asaman would normally replace with
  /// another conda package. The resource `needs.tsv` lists these replacements.
  public boolean allowsUnmappedLibraries() {
    return this == FIRST;
  }

  /// Returns true if extension modules are compiled with `-O3`, as in the manylinux images. If so,
  /// builds also get the optimized libraries zlib-ng and 64-bit OpenBLAS under their usual file
  /// names.
  boolean optimizesExtensions() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns true if the solver should prefer library builds that do not need ICU, a 35 MB Unicode
  /// library.
  boolean avoidsIcu() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns the environment variables to set in every hermetic build for `platform`.
  Map<String, String> environmentVariables(LinuxTargetPlatform platform) {
    Map<String, String> variables = new HashMap<>();
    if (compareTo(THIRD) >= 0) {
      // Force Cargo to print its progress counter, which it omits without a terminal.
      variables.put("CARGO_TERM_PROGRESS_WHEN", "always");
      variables.put("CARGO_TERM_PROGRESS_WIDTH", "80");
      if (platform == LinuxTargetPlatform.LINUX_AARCH64) {
        // Build jemalloc for 64 KiB (2^16) pages, the largest on Arm. It aborts on a machine with
        // larger pages than it was built for.
        variables.put("JEMALLOC_SYS_WITH_LG_PAGE", "16");
      }
    }
    return variables;
  }

  public BuiltInPackageSettings defaults(LinuxTargetPlatform platform) {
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
