package org.asaman.engine.toolchain.cross;

import java.util.List;
import java.util.Set;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PackageConfig;

/// The cross-build equivalent of one conda requirement: programs for the build machine, and
/// libraries for the target platform.
record CrossBuildRequirements(List<String> forBuilder, List<String> forTarget) {
  /// Build tools that sources and settings often list as libraries, but that should run natively.
  /// Any other program listed that way is installed for the target and runs in QEMU.
  private static final Set<String> PROGRAMS =
      Set.of(
          "autoconf automake bison cmake flex git go libtool m4 make meson nasm ninja nodejs perl pkg-config swig"
              .split(" "));

  static CrossBuildRequirements of(LinuxTargetPlatform target, String requirement, boolean isTool) {
    String name = PackageConfig.libraryName(requirement);
    String constraint = requirement.substring(name.length());
    String builderSuffix = LinuxTargetPlatform.BUILD_HOST.condaPackage("");
    String crossName = name.replace(builderSuffix, target.condaPackage(""));
    return switch (name.replace(builderSuffix, "_PLATFORM")) {
      case "python", "python_abi", "libstdcxx", "__glibc" ->
          new CrossBuildRequirements(List.of(requirement), List.of(requirement));
      case "zlib" -> new CrossBuildRequirements(List.of(), List.of(requirement));
      case "sysroot_PLATFORM" ->
          builderOnly(requirement, crossName + constraint, "qemu-execve-" + target.machine());
      // A native GCC is also needed, to compile `disguise.c` and to link Rust build scripts.
      case "gxx_impl_PLATFORM" ->
          builderOnly(
              crossName + widenToMajorVersion(constraint), "gcc_impl" + builderSuffix + constraint);
      case "binutils_impl_PLATFORM" -> builderOnly(crossName + constraint);
      case "gfortran_impl_PLATFORM" ->
          new CrossBuildRequirements(List.of(crossName), List.of("libgfortran5"));
      // Older rust-std packages do not declare which Rust version they belong to.
      case "rust" -> builderOnly(requirement, "rust-std-" + target.triple("unknown") + " >=1.71");
      default ->
          isTool || PROGRAMS.contains(name)
              ? builderOnly(requirement)
              : new CrossBuildRequirements(List.of(), List.of(requirement));
    };
  }

  private static CrossBuildRequirements builderOnly(String... requirements) {
    return new CrossBuildRequirements(List.of(requirements), List.of());
  }

  /// Widens `14.2.*` to `>=14.2,14.*`, because channels have fewer releases of the GCC
  /// cross-compiler than of the native one.
  private static String widenToMajorVersion(String constraint) {
    return constraint.replaceFirst("^ ((\\d+)[.\\d]*)\\.\\*$", " >=$1,$2.*");
  }
}
