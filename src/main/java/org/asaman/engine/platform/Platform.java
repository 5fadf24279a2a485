package org.asaman.engine.platform;

import org.asaman.engine.process.OperatingSystem;

/// A platform that asaman can pin compilers and libraries for, as each tool names it.
///
/// @param machine the processor in wheel tags and compiler triples
/// @param javaArch the same in Java's `os.arch`
/// @param condaFolder the folder of conda-forge that has its packages
/// @param loader the dynamic loader of its programs
public record Platform(String machine, String javaArch, String condaFolder, String loader) {
  public static final Platform LINUX_X86_64 =
      new Platform("x86_64", "amd64", "linux-64", "/lib64/ld-linux-x86-64.so.2");

  /// The platform of all pinned toolchains.
  public static final Platform PINNED = LINUX_X86_64;

  /// The advice for a machine that cannot run hermetic builds.
  public static final String ELSEWHERE =
      "let CI build the wheels: see docs/ci-details.md#complete-a-pull-request";

  /// Why such a machine cannot.
  public static final String NOT_HERE =
      "hermetic builds need x86-64 Linux, and this is "
          + OperatingSystem.current()
          + " on "
          + System.getProperty("os.arch");

  public boolean isThisMachine() {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && javaArch.equals(System.getProperty("os.arch"));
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

  /// The folder of the loader, below the root.
  public String loaderFolder() {
    return loader.substring(1, loader.lastIndexOf('/'));
  }

  /// A regular expression for the platform tags of its wheels.
  public String tags() {
    return "(many)?linux.*_" + machine;
  }
}
