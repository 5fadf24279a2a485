package org.asaman.host.platform;

import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.problem.Hint;
import org.asaman.host.process.OperatingSystem;

/// An OS and CPU architecture that asaman can build wheels for with conda-forge's compilers.
/// Python, Java, conda and GCC each have their own name for the platform.
public enum LinuxTargetPlatform {
  LINUX_X86_64("x86_64", "amd64", "linux-64", "/lib64/ld-linux-x86-64.so.2"),
  LINUX_AARCH64("aarch64", "aarch64", "linux-aarch64", "/lib/ld-linux-aarch64.so.1");

  /// The platform on which asaman runs the conda-forge compilers. Wheels for other platforms are
  /// cross-compiled.
  public static final LinuxTargetPlatform BUILD_HOST = LINUX_X86_64;

  /// The hint shown when a `--hermetic` build is requested on a machine other than x86-64 Linux.
  public static final Hint BUILD_IN_CI_HINT =
      Hint.of("build the wheels in CI, as described in docs/guides/ci.md#complete-a-pull-request");

  public static final String UNSUPPORTED_HOST_MESSAGE =
      "hermetic builds (with locked compilers) need x86-64 Linux, but this is "
          + OperatingSystem.current()
          + " on "
          + System.getProperty("os.arch");

  private final String machine;
  private final String javaArch;
  private final String condaSubdir;
  private final String loader;

  LinuxTargetPlatform(String machine, String javaArch, String condaSubdir, String loader) {
    this.machine = machine;
    this.javaArch = javaArch;
    this.condaSubdir = condaSubdir;
    this.loader = loader;
  }

  /// Looks up a platform by its `sysconfig.get_platform()` name, such as `linux-x86_64`.
  public static Optional<LinuxTargetPlatform> find(String name) {
    return Arrays.stream(values()).filter(platform -> platform.toString().equals(name)).findFirst();
  }

  /// Parses a user-supplied platform name, such as `linux-x86_64`.
  ///
  /// @throws IllegalArgumentException if the platform is not supported
  public static LinuxTargetPlatform parse(String name) {
    return find(name)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unsupported platform '%s', expected %s or %s"
                    .formatted(name, LINUX_X86_64, LINUX_AARCH64)));
  }

  /// Returns text to append to a message, such as " on linux-aarch64". Returns an empty string if
  /// the only platform is the default, linux-x86_64.
  public static String messageSuffix(Collection<LinuxTargetPlatform> platforms) {
    return platforms.stream().allMatch(BUILD_HOST::equals)
        ? ""
        : platforms.stream()
            .map(LinuxTargetPlatform::toString)
            .collect(Collectors.joining(" and ", " on ", ""));
  }

  public boolean isCurrent() {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && javaArch.equals(System.getProperty("os.arch"));
  }

  /// Returns the CPU architecture as spelled in wheel tags, markers and target triples.
  public String machine() {
    return machine;
  }

  /// Returns the conda channel subdirectory for this platform, such as `linux-64`.
  public String condaSubdir() {
    return condaSubdir;
  }

  /// Returns the compiler target triple, such as `x86_64-conda-linux-gnu`. The vendor is `conda`
  /// for GCC and `unknown` for Rust.
  public String triple(String vendor) {
    return machine + "-" + vendor + "-linux-gnu";
  }

  /// Returns the Debian multiarch name used for compilers and library folders, such as
  /// `x86_64-linux-gnu`.
  public String multiarch() {
    return machine + "-linux-gnu";
  }

  /// Returns the platform-specific name of a conda compiler package, such as `gxx_impl_linux-64`.
  public String condaPackage(String name) {
    return name + "_" + condaSubdir;
  }

  /// Returns the path of the glibc sysroot, relative to the conda prefix.
  public String sysroot() {
    return triple("conda") + "/sysroot";
  }

  /// Returns the absolute path of the dynamic loader.
  public String loader() {
    return loader;
  }

  /// Returns the dynamic loader's folder relative to `/`, such as `lib64`.
  public String loaderFolder() {
    return loader.substring(1, loader.lastIndexOf('/'));
  }

  /// Returns a regular expression that matches the platform tags of this platform's wheels.
  public String wheelTagRegex() {
    return "(many)?linux.*_" + machine;
  }

  @Override
  public String toString() {
    return "linux-" + machine;
  }
}
