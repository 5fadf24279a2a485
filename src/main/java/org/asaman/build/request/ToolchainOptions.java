package org.asaman.build.request;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;

/// The values of `--toolchain`, `--toolchain-mirror`, `--hermetic`, `--no-hermetic` and
/// `--platform`.
///
/// @param spec the compiler versions to download from conda-forge; empty to use the system's
///   compilers
/// @param mirror the URL or folder of a conda-forge mirror
/// @param hermetic true to also take Python and native libraries from conda-forge
/// @param noHermetic true to build a release with machine code without `--hermetic`
/// @param platforms the target platforms; empty if the user specified none
public record ToolchainOptions(
    Optional<ToolchainSpec> spec,
    Optional<String> mirror,
    boolean hermetic,
    boolean noHermetic,
    List<LinuxTargetPlatform> platforms) {

  public static final ToolchainOptions SYSTEM = ofCompilers(Optional.empty());

  /// Returns options with the given `--toolchain` value and defaults for everything else.
  public static ToolchainOptions ofCompilers(Optional<ToolchainSpec> spec) {
    return new ToolchainOptions(
        spec,
        /* mirror= */ Optional.empty(),
        /* hermetic= */ false,
        /* noHermetic= */ false,
        /* platforms= */ List.of());
  }

  public ToolchainOptions withPlatforms(List<LinuxTargetPlatform> newPlatforms) {
    return new ToolchainOptions(spec, mirror, hermetic, noHermetic, newPlatforms);
  }

  ToolchainOptions withHermetic() {
    return new ToolchainOptions(
        spec, mirror, /* hermetic= */ true, /* noHermetic= */ false, platforms);
  }

  /// Returns true if the toolchain in the build lock satisfies the `--hermetic` and `--toolchain`
  /// options. Without those options, always returns true.
  public boolean isSatisfiedBy(Optional<PinnedToolchain> lockedToolchain) {
    Optional<ToolchainSpec> lockedSpec = lockedToolchain.map(PinnedToolchain::spec);
    return (!hermetic || lockedSpec.filter(ToolchainSpec::isHermetic).isPresent())
        && (spec.isEmpty()
            || spec.map(ToolchainSpec::withoutPython)
                .equals(lockedSpec.map(ToolchainSpec::withoutPython)));
  }

  /// Formats these options as arguments for `asaman lock`, such as `--hermetic` or `--toolchain
  /// gcc=14`.
  public List<String> toArguments() {
    return Stream.concat(
            Stream.of("--hermetic").filter(_ -> hermetic),
            spec
                .map(ToolchainSpec::withoutPython)
                .filter(compilers -> !hermetic || !compilers.equals(ToolchainSpec.DEFAULT))
                .stream()
                .flatMap(compilers -> Stream.of("--toolchain", compilers.toString())))
        .toList();
  }
}
