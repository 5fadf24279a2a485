package org.asaman.engine.toolchain;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which compilers a run uses.
///
/// @param spec empty for those of the system
/// @param pinned the packages, if a lock or a record names them
/// @param mirror the address or folder that stands in for conda-forge
/// @param hermetic whether Python and libraries are to be pinned too
public record ToolchainChoice(
    Optional<ToolchainSpec> spec,
    Optional<PinnedToolchain> pinned,
    Optional<String> mirror,
    boolean hermetic) {
  public static final ToolchainChoice SYSTEM =
      new ToolchainChoice(Optional.empty(), Optional.empty(), Optional.empty(), false);

  public ToolchainChoice with(PinnedToolchain toolchain) {
    return new ToolchainChoice(
        Optional.of(toolchain.spec()),
        Optional.of(toolchain),
        mirror,
        toolchain.spec().isHermetic());
  }

  /// The same with packages that have yet to be chosen.
  public ToolchainChoice with(ToolchainSpec other) {
    return new ToolchainChoice(Optional.of(other), Optional.empty(), mirror, other.isHermetic());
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
