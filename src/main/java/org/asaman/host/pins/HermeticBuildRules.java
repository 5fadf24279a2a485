package org.asaman.host.pins;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.platform.LinuxTargetPlatform;

/// A numbered revision of the compiler flags, default settings and post-processing that asaman
/// applies to hermetic builds.
///
/// Never change a released revision. Lock files refer to it by number, and must keep producing
/// identical wheels.
public enum HermeticBuildRules {
  /// Revision 1 of the build rules. It applies to the earliest hermetic locks, and to builds
  /// without `--hermetic`.
  FIRST,
  /// Revision 2 adds:
  /// - default settings for well-known packages
  /// - compiler hardening and a fixed target CPU
  /// - pinned Meson subprojects
  /// - normalized wheel names
  /// - license files for the libraries bundled in a wheel
  /// - the `include` setting, which adds files to a wheel
  SECOND("defaults.toml"),
  /// Revision 3 of the build rules:
  /// - has default settings for more packages
  /// - compiles extension modules with `-O3`
  /// - provides zlib-ng and 64-bit OpenBLAS under the file names that build scripts expect
  /// - prefers conda packages that do not need the large ICU library
  /// - sets environment variables for Cargo and jemalloc
  THIRD("defaults.toml", "defaults-3.toml"),
  /// Revision 4 builds as pip does:
  /// - each hook of the build backend gets a fresh process
  /// - the source files keep the order of their modification times
  FOURTH("defaults.toml", "defaults-3.toml"),
  /// Revision 5:
  /// - runs Cython and the compilers of a setuptools build in parallel
  /// - provides crates to a build script that runs Cargo itself
  /// - gives the Pythons that a build starts the same temporary names in every run
  FIFTH("defaults.toml", "defaults-3.toml");

  public static final HermeticBuildRules NEWEST = FIFTH;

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
                "build rules revision %s requires a newer asaman (this one supports 1 to %s)"
                    .formatted(number, NEWEST)));
  }

  /// Returns true if a toolchain string must name this revision of the build rules, as in
  /// `python=3.13,rules=2`. Revision 1 is the default, and is always omitted.
  public boolean isExplicitInSpec() {
    return this != FIRST;
  }

  /// Returns true if this revision of the build rules lets one build lock file cover several Python
  /// versions and platforms.
  public boolean supportsMultiTargetLock() {
    return this != FIRST;
  }

  /// Returns true if this revision of the rules passes hardening flags and a fixed target CPU to
  /// the compilers.
  public boolean configuresCompilers() {
    return this != FIRST;
  }

  /// Returns true if the auditwheel step copies license files into the wheel, and applies the
  /// user's `include` and `system-libraries` settings.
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

  /// Returns true if the build lock file may pin a library that asaman normally replaces. For
  /// example, if a project asks for `jpeg`, revision 1 accepts `jpeg`, but later revisions require
  /// `libjpeg-turbo`.
  public boolean allowsUnmappedLibraries() {
    return this == FIRST;
  }

  /// Returns true if these rules enable two speed optimizations:
  /// - extension modules are compiled with `-O3`, as in the manylinux images
  /// - zlib-ng and 64-bit OpenBLAS are provided under the file names that build scripts expect
  public boolean optimizesExtensions() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns true if the solver should prefer library builds that do not need ICU, a 35 MB Unicode
  /// library.
  public boolean avoidsIcu() {
    return compareTo(THIRD) >= 0;
  }

  /// Returns true if each hook of a build backend runs in a fresh process. Under older rules, both
  /// hooks of a build share one.
  public boolean usesFreshProcesses() {
    return compareTo(FOURTH) >= 0;
  }

  /// Returns true if a file that is newer than another in the sdist also gets a later mtime in the
  /// build directory. Under older rules, all source files get one fixed mtime.
  public boolean keepsFileTimeOrder() {
    return compareTo(FOURTH) >= 0;
  }

  /// Returns true if a setuptools build runs Cython and its compilers in parallel. Modules that
  /// Cython translates together then get a fresh process each, which can change their C code.
  public boolean usesParallelCompilers() {
    return compareTo(FIFTH) >= 0;
  }

  /// Returns true if the Pythons that a build starts get the same temporary names in every run.
  public boolean seedsTemporaryNames() {
    return compareTo(FIFTH) >= 0;
  }

  /// Returns true if every build that has Rust gets its crates. Under older rules, only maturin and
  /// setuptools-rust get them.
  public boolean providesCratesToScripts() {
    return compareTo(FIFTH) >= 0;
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
      case FOURTH -> "4";
      case FIFTH -> "5";
    };
  }
}
