package org.asaman.formats.wheel;

import java.util.List;

/// The libraries of glibc and GCC that every Linux system has, so that a wheel needs no copy of
/// them.
public final class RuntimeLibraries {
  /// Their names as the linker's `-l` takes them.
  public static final List<String> NAMES =
      List.of("c", "m", "mvec", "anl", "dl", "rt", "util", "pthread", "resolv", "gcc_s", "stdc++");

  private RuntimeLibraries() {}

  /// Returns true for a stem such as `libmvec`.
  static boolean contains(String stem) {
    return NAMES.stream().map("lib"::concat).anyMatch(stem::equals);
  }
}
