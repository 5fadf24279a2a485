package org.asaman.engine.toolchain.cross;

import java.util.List;
import java.util.Set;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.formats.config.PackageConfig;

/// What a cross-build asks of conda-forge for one requirement of a native build: programs for the
/// builder, and libraries for the target.
record CrossBuildRequirements(List<String> ofBuilder, List<String> ofTarget) {
  /// The programs that sources and settings name among their libraries. Any other runs in qemu.
  private static final Set<String> PROGRAMS =
      Set.of(
          "autoconf automake bison cmake flex git go libtool m4 make meson nasm ninja nodejs perl pkg-config swig"
              .split(" "));

  static CrossBuildRequirements of(Platform target, String requirement, boolean isTool) {
    String name = PackageConfig.libraryName(requirement);
    String version = requirement.substring(name.length());
    String ofNative = Platform.BUILD_HOST.condaPackage("");
    String cross = name.replace(ofNative, target.condaPackage(""));
    return switch (name.replace(ofNative, "_PLATFORM")) {
      case "python", "python_abi", "libstdcxx", "__glibc" ->
          new CrossBuildRequirements(List.of(requirement), List.of(requirement));
      case "zlib" -> new CrossBuildRequirements(List.of(), List.of(requirement));
      case "sysroot_PLATFORM" ->
          programs(requirement, cross + version, "qemu-execve-" + target.machine());
      // The native GCC compiles the disguise, and links the build scripts of Rust.
      case "gxx_impl_PLATFORM" ->
          programs(cross + series(version), "gcc_impl" + ofNative + version);
      case "binutils_impl_PLATFORM" -> programs(cross + version);
      case "gfortran_impl_PLATFORM" ->
          new CrossBuildRequirements(List.of(cross), List.of("libgfortran5"));
      // Older builds of this library do not say which Rust they are for.
      case "rust" -> programs(requirement, "rust-std-" + target.triple("unknown") + " >=1.71");
      default ->
          isTool || PROGRAMS.contains(name)
              ? programs(requirement)
              : new CrossBuildRequirements(List.of(), List.of(requirement));
    };
  }

  private static CrossBuildRequirements programs(String... requirements) {
    return new CrossBuildRequirements(List.of(requirements), List.of());
  }

  /// Channels have fewer releases of the cross GCC. So `14.2.*` allows each later one of GCC 14.
  private static String series(String version) {
    return version.replaceFirst("^ ((\\d+)[.\\d]*)\\.\\*$", " >=$1,$2.*");
  }
}
