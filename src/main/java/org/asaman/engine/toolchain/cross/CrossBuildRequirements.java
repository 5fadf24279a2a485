package org.asaman.engine.toolchain.cross;

import java.util.List;
import java.util.Set;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PackageBuildConfig;

/// The conda packages that a cross-build installs for one requirement, split by platform. Programs
/// are installed for the build machine, and libraries for the target.
record CrossBuildRequirements(List<String> forBuildHost, List<String> forTarget) {
  /// Build tools that are installed for the build machine even if a project lists them as
  /// libraries. Any other "library" is installed for the target, so its programs run in QEMU.
  private static final Set<String> PROGRAMS =
      Set.of(
          "autoconf automake bison cmake flex git go libtool m4 make meson nasm ninja nodejs perl pkg-config swig"
              .split(" "));

  static CrossBuildRequirements of(LinuxTargetPlatform target, String requirement, boolean isTool) {
    String name = PackageBuildConfig.libraryName(requirement);
    String constraint = requirement.substring(name.length());
    String buildHostSuffix = LinuxTargetPlatform.BUILD_HOST.condaPackage("");
    String crossName = name.replace(buildHostSuffix, target.condaPackage(""));
    return switch (name.replace(buildHostSuffix, "_PLATFORM")) {
      case "python", "python_abi", "libstdcxx", "__glibc" ->
          new CrossBuildRequirements(List.of(requirement), List.of(requirement));
      case "zlib" -> new CrossBuildRequirements(List.of(), List.of(requirement));
      case "sysroot_PLATFORM" ->
          buildHostOnly(requirement, crossName + constraint, "qemu-execve-" + target.machine());
      // Add a native GCC to the cross-compiler. It links Rust build scripts and compiles
      // `disguise.c`, which makes the machine report itself as Arm.
      case "gxx_impl_PLATFORM" ->
          buildHostOnly(
              crossName + widenToMajorVersion(constraint),
              "gcc_impl" + buildHostSuffix + constraint);
      case "binutils_impl_PLATFORM" -> buildHostOnly(crossName + constraint);
      case "gfortran_impl_PLATFORM" ->
          new CrossBuildRequirements(List.of(crossName), List.of("libgfortran5"));
      // rust-std before 1.71 does not declare its Rust version, so the solver could pair it with
      // the wrong compiler.
      case "rust" -> buildHostOnly(requirement, "rust-std-" + target.triple("unknown") + " >=1.71");
      default ->
          isTool || PROGRAMS.contains(name)
              ? buildHostOnly(requirement)
              : new CrossBuildRequirements(List.of(), List.of(requirement));
    };
  }

  private static CrossBuildRequirements buildHostOnly(String... requirements) {
    return new CrossBuildRequirements(List.of(requirements), List.of());
  }

  /// Widens `14.2.*` to `>=14.2,14.*`, because channels have fewer releases of the GCC
  /// cross-compiler than of the native one.
  private static String widenToMajorVersion(String constraint) {
    return constraint.replaceFirst("^ ((\\d+)[.\\d]*)\\.\\*$", " >=$1,$2.*");
  }
}
