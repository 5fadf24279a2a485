package org.asaman.proof.compare.diff;

import java.util.Locale;

/// A reason why two builds produce different wheels: either a condition that should not matter,
/// such as the time, or a changed build input.
public enum BuildDifferenceCause {
  TIME,
  PATH,
  HOME,
  USER,
  HOSTNAME,
  UMASK,
  LOCALE,
  TIMEZONE,
  HASH_SEED,
  FILE_ORDER,
  CPU_COUNT,
  JOBS,
  ENVIRONMENT,
  KERNEL,
  RANDOMNESS,
  /// A property of the build machine that is not a recorded build input.
  MACHINE,
  /// The Python interpreter that runs the build.
  INTERPRETER,
  /// A compiler, the linker, libc or the Rust toolchain.
  TOOLCHAIN,
  /// A development package installed on the build machine, such as `libssl-dev`.
  SYSTEM_PACKAGE,
  /// A wheel or a Rust crate in the build environment.
  BUILD_REQUIREMENT,
  /// The sdist, the package's build settings, or a fixed environment value such as
  /// `SOURCE_DATE_EPOCH`.
  SOURCE;

  /// Returns the name used in reports, such as `hash-seed`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
