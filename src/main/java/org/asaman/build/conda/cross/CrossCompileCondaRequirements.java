package org.asaman.build.conda.cross;

import java.util.List;
import java.util.Set;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.host.platform.LinuxTargetPlatform;

/// The conda packages that a cross-build installs for one requirement, split by platform. Programs
/// are installed for the build machine, and libraries for the target.
record CrossCompileCondaRequirements(List<String> forBuildHost, List<String> forTarget) {
  /// Well-known build programs. They are installed for the build machine's architecture, even if
  /// the user lists them under `libraries`. Other programs listed there are installed for the
  /// target architecture, and run in the QEMU emulator.
  private static final Set<String> PROGRAMS =
      Set.of(
          "autoconf automake bison cmake flex git go libtool m4 make meson nasm ninja nodejs perl pkg-config swig"
              .split(" "));

  static CrossCompileCondaRequirements of(
      LinuxTargetPlatform target, String requirement, boolean isTool) {
    String name = PackageBuildConfig.libraryName(requirement);
    String constraint = requirement.substring(name.length());
    String buildHostSuffix = LinuxTargetPlatform.BUILD_HOST.condaPackage("");
    String crossName = name.replace(buildHostSuffix, target.condaPackage(""));
    return switch (name.replace(buildHostSuffix, "_PLATFORM")) {
      case "python", "python_abi", "libstdcxx", "__glibc" ->
          new CrossCompileCondaRequirements(List.of(requirement), List.of(requirement));
      case "zlib" -> new CrossCompileCondaRequirements(List.of(), List.of(requirement));
      case "sysroot_PLATFORM" ->
          buildHostOnly(requirement, crossName + constraint, "qemu-execve-" + target.machine());
      // Install both a cross-compiler and a native GCC. The native GCC compiles helper code that
      // must run on the build machine, such as Rust's `build.rs` scripts.
      case "gxx_impl_PLATFORM" ->
          buildHostOnly(
              crossName + widenToMajorVersion(constraint),
              "gcc_impl" + buildHostSuffix + constraint);
      case "binutils_impl_PLATFORM" -> buildHostOnly(crossName + constraint);
      case "gfortran_impl_PLATFORM" ->
          new CrossCompileCondaRequirements(List.of(crossName), List.of("libgfortran5"));
      // Rust's standard library must have the same version as the compiler. Conda's `rust-std`
      // package enforces that match only since version 1.71, so exclude older versions.
      case "rust" -> buildHostOnly(requirement, "rust-std-" + target.triple("unknown") + " >=1.71");
      default ->
          isTool || PROGRAMS.contains(name)
              ? buildHostOnly(requirement)
              : new CrossCompileCondaRequirements(List.of(), List.of(requirement));
    };
  }

  private static CrossCompileCondaRequirements buildHostOnly(String... requirements) {
    return new CrossCompileCondaRequirements(List.of(requirements), List.of());
  }

  /// Widens `14.2.*` to `>=14.2,14.*`, because channels have fewer releases of the GCC
  /// cross-compiler than of the native one.
  private static String widenToMajorVersion(String constraint) {
    return constraint.replaceFirst("^ ((\\d+)[.\\d]*)\\.\\*$", " >=$1,$2.*");
  }
}
