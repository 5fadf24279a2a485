package org.asaman.proof.compare;

import java.util.Locale;

/// What a wheel depends on and must not, or what kind of input of a build differs.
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
  /// Something of the machine that builds, which is no input.
  MACHINE,
  /// The Python that builds.
  INTERPRETER,
  /// A compiler, the linker, libc or Rust.
  TOOLCHAIN,
  /// An installed development package.
  SYSTEM_PACKAGE,
  /// A wheel or a crate in the build environment.
  BUILD_REQUIREMENT,
  /// The sdist, settings of the package, or the fixed circumstances.
  SOURCE;

  /// The name as reports have it, such as `hash-seed`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
