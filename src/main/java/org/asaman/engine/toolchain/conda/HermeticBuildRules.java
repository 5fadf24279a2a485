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
  /// Revision 1, used by lock files in format 1.0 and by non-hermetic builds.
  FIRST,
  /// Revision 2 adds:
  /// - default settings for well-known packages
  /// - compiler hardening and a fixed target CPU
  /// - pinned Meson subprojects
  /// - normalized wheel names
  /// - licences and extra files in wheels (see `shipping.py`)
  SECOND("defaults.toml"),
  /// Revision 3 adds:
  /// - default settings for more packages
  /// - `-O3` for extension modules
  /// - zlib-ng and 64-bit OpenBLAS under their usual file names
  /// - a preference for libraries that do not need the large ICU library
  /// - the variables in [#environmentVariables]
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

  /// Returns true if toolchain specs spell out this revision, as in `python=3.13,rules=2`. Revision
  /// 1 is the default and is omitted.
  public boolean isExplicitInSpec() {
    return this != FIRST;
  }

  /// Returns true if one lock file can cover several Python versions and platforms (format 2.0).
  public boolean supportsMultiTargetLock() {
    return this != FIRST;
  }

  /// Returns true if the compilers are configured with hardening flags and a fixed target CPU.
  public boolean configuresCompilers() {
    return this != FIRST;
  }

  /// Returns true if the auditwheel step also runs `shipping.py`. That script adds licences to the
  /// wheel, and applies the `include` and `system-libraries` settings.
  public boolean bundlesExtraFiles() {
    return this != FIRST;
  }

  public boolean pinsMesonWraps() {
    return this != FIRST;
  }

  public boolean normalizesWheelNames() {
    return this != FIRST;
  }

  /// Returns true if the build fails when the built wheel cannot be imported. Otherwise asaman only
  /// warns.
  public boolean requiresLoadTest() {
    return this != FIRST;
  }

  /// Returns true if a lock file may pin a library under the name that the project declares. Later
  /// revisions accept only the replacement packages listed in `needs.tsv`.
  public boolean allowsUnmappedLibraries() {
    return this == FIRST;
  }

  /// Returns true if extension modules are compiled with `-O3`, as in the manylinux images. Such
  /// revisions also provide zlib-ng and 64-bit OpenBLAS under their usual file names.
  boolean optimizesExtensions() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns true if the solver should prefer library builds that do not need ICU, a 35 MB Unicode
  /// library.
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
