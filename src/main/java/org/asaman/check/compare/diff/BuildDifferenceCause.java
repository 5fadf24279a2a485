package org.asaman.check.compare.diff;

import java.util.Locale;

/// A reason why two builds of a package produce different wheels, such as the build time or the
/// compiler version.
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
  /// The builds differ because of some property of the build machine that no build record lists.
  MACHINE,
  /// The builds used different Python interpreters.
  INTERPRETER,
  /// The builds used a different compiler, linker, libc or Rust toolchain.
  TOOLCHAIN,
  /// The builds differ in an installed system package, such as `libssl-dev`.
  SYSTEM_PACKAGE,
  /// The builds differ in a build requirement, such as the version of setuptools or of a Rust
  /// crate.
  BUILD_REQUIREMENT,
  /// The builds used different sdists, build options such as `--config-settings`, or fixed
  /// conditions such as `SOURCE_DATE_EPOCH`.
  SOURCE;

  /// Returns the name used in reports, such as `hash-seed`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
