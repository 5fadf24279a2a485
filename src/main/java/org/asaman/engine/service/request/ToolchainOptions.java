package org.asaman.engine.service.request;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;

/// What the user says with `--toolchain`, `--toolchain-mirror`, `--hermetic` and `--platform`.
///
/// @param spec empty for those of the system
/// @param mirror the address or folder that stands in for conda-forge
/// @param hermetic whether Python and libraries are to be pinned too
/// @param platforms empty if none is named
public record ToolchainOptions(
    Optional<ToolchainSpec> spec,
    Optional<String> mirror,
    boolean hermetic,
    List<Platform> platforms) {

  public static final ToolchainOptions SYSTEM = ofCompilers(Optional.empty());

  /// Returns the options of a command line that has at most `--toolchain`.
  public static ToolchainOptions ofCompilers(Optional<ToolchainSpec> spec) {
    return new ToolchainOptions(
        spec, /* mirror= */ Optional.empty(), /* hermetic= */ false, /* platforms= */ List.of());
  }

  public ToolchainOptions with(List<Platform> others) {
    return new ToolchainOptions(spec, mirror, hermetic, others);
  }

  /// Whether the toolchain of a lock is the one that is asked for, if one is.
  public boolean allows(Optional<PinnedToolchain> locked) {
    Optional<ToolchainSpec> there = locked.map(PinnedToolchain::spec);
    return (!hermetic || there.filter(ToolchainSpec::isHermetic).isPresent())
        && (spec.isEmpty()
            || spec.map(ToolchainSpec::withoutPython)
                .equals(there.map(ToolchainSpec::withoutPython)));
  }

  /// The options of `asaman lock` that pin it.
  public String options() {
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
