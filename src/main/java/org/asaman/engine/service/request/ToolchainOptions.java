package org.asaman.engine.service.request;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;

/// The values of `--toolchain`, `--toolchain-mirror`, `--hermetic` and `--platform`.
///
/// @param spec the compilers to pin; empty to use the system's compilers
/// @param mirror the URL or folder of a conda-forge mirror
/// @param hermetic whether to pin Python and libraries as well
/// @param platforms the target platforms; empty if the user specified none
public record ToolchainOptions(
    Optional<ToolchainSpec> spec,
    Optional<String> mirror,
    boolean hermetic,
    List<LinuxTargetPlatform> platforms) {

  public static final ToolchainOptions SYSTEM = ofCompilers(Optional.empty());

  /// Returns options with the given `--toolchain` value and defaults for everything else.
  public static ToolchainOptions ofCompilers(Optional<ToolchainSpec> spec) {
    return new ToolchainOptions(
        spec, /* mirror= */ Optional.empty(), /* hermetic= */ false, /* platforms= */ List.of());
  }

  public ToolchainOptions withPlatforms(List<LinuxTargetPlatform> newPlatforms) {
    return new ToolchainOptions(spec, mirror, hermetic, newPlatforms);
  }

  /// Returns true if a lock's toolchain matches the requested one, or if no toolchain is requested.
  public boolean isSatisfiedBy(Optional<PinnedToolchain> lockedToolchain) {
    Optional<ToolchainSpec> lockedSpec = lockedToolchain.map(PinnedToolchain::spec);
    return (!hermetic || lockedSpec.filter(ToolchainSpec::isHermetic).isPresent())
        && (spec.isEmpty()
            || spec.map(ToolchainSpec::withoutPython)
                .equals(lockedSpec.map(ToolchainSpec::withoutPython)));
  }

  /// Returns the options for `asaman lock` that pin this toolchain, such as `--hermetic`.
  public String toCommandLine() {
    return Stream.concat(
            Stream.of("--hermetic").filter(_ -> hermetic),
            spec
                .map(ToolchainSpec::withoutPython)
                .filter(compilers -> !hermetic || !compilers.equals(ToolchainSpec.DEFAULT))
                .map(compilers -> "--toolchain " + compilers)
                .stream())
        .collect(Collectors.joining(" "));
  }
}
