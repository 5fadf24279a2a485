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
  /// The builds differ because of some property of the build machine that asaman does not record.
  MACHINE,
  /// The builds used different Python interpreters.
  INTERPRETER,
  /// The builds used a different compiler, linker, libc or Rust toolchain.
  TOOLCHAIN,
  /// The builds differ in an installed system package, such as `libssl-dev`.
  SYSTEM_PACKAGE,
  /// The builds differ in a build dependency: a Python package or a Rust crate.
  BUILD_REQUIREMENT,
  /// The builds differ in their source (the sdist) or in its build configuration, such as
  /// `--config-settings` or `SOURCE_DATE_EPOCH`.
  SOURCE;

  /// Returns the name used in reports, such as `hash-seed`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
