package org.asaman.engine.toolchain.platform;

import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.host.process.OperatingSystem;

/// A platform that hermetic wheels can be built for, as each tool names it.
public enum Platform {
  LINUX_X86_64("x86_64", "amd64", "linux-64", "/lib64/ld-linux-x86-64.so.2"),
  LINUX_AARCH64("aarch64", "aarch64", "linux-aarch64", "/lib/ld-linux-aarch64.so.1");

  /// The platform that runs all pinned compilers.
  public static final Platform BUILDER = LINUX_X86_64;

  /// The advice for a machine that cannot run hermetic builds.
  public static final String ELSEWHERE =
      "let CI build the wheels: see docs/ci.md#complete-a-pull-request";

  /// Why such a machine cannot.
  public static final String NOT_HERE =
      "hermetic builds need x86-64 Linux, and this is "
          + OperatingSystem.current()
          + " on "
          + System.getProperty("os.arch");

  private final String machine;
  private final String javaArch;
  private final String condaFolder;
  private final String loader;

  Platform(String machine, String javaArch, String condaFolder, String loader) {
    this.machine = machine;
    this.javaArch = javaArch;
    this.condaFolder = condaFolder;
    this.loader = loader;
  }

  /// The platform of a name as `sysconfig.get_platform()` gives it.
  public static Optional<Platform> find(String name) {
    return Arrays.stream(values()).filter(one -> one.toString().equals(name)).findFirst();
  }

  /// The same for a name that a user wrote.
  ///
  /// @throws IllegalArgumentException for any other name
  public static Platform parse(String name) {
    return find(name)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is no platform of asaman; write %s or %s"
                    .formatted(name, LINUX_X86_64, LINUX_AARCH64)));
  }

  /// What follows the Pythons in a message. The builder's platform alone is not named.
  public static String on(Collection<Platform> platforms) {
    return platforms.stream().allMatch(BUILDER::equals)
        ? ""
        : platforms.stream()
            .map(Platform::toString)
            .collect(Collectors.joining(" and ", " on ", ""));
  }

  public boolean isThisMachine() {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && javaArch.equals(System.getProperty("os.arch"));
  }

  /// The processor in wheel tags, markers and compiler triples.
  public String machine() {
    return machine;
  }

  /// The folder of conda-forge that has its packages.
  public String condaFolder() {
    return condaFolder;
  }

  /// The compiler triple with a vendor such as `conda`, or `unknown` for Rust.
  public String triple(String vendor) {
    return machine + "-" + vendor + "-linux-gnu";
  }

  /// The triple without a vendor, as Debian names its compilers and folders.
  public String multiarch() {
    return machine + "-linux-gnu";
  }

  /// The name of a compiler's package, such as `gxx_impl_linux-64`.
  public String condaPackage(String name) {
    return name + "_" + condaFolder;
  }

  /// Where conda's packages have its glibc, below their prefix.
  public String sysroot() {
    return triple("conda") + "/sysroot";
  }

  /// The dynamic loader of its programs.
  public String loader() {
    return loader;
  }

  /// The folder of the loader, below the root.
  public String loaderFolder() {
    return loader.substring(1, loader.lastIndexOf('/'));
  }

  /// A regular expression for the platform tags of its wheels.
  public String tags() {
    return "(many)?linux.*_" + machine;
  }

  @Override
  public String toString() {
    return "linux-" + machine;
  }
}
