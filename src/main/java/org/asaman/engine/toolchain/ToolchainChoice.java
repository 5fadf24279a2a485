package org.asaman.engine.toolchain;

import java.util.Optional;

/// Which compilers a run uses.
///
/// @param spec empty for those of the system
/// @param pinned the packages, if a lock or a record names them
/// @param mirror the address or folder that stands in for conda-forge
public record ToolchainChoice(
    Optional<ToolchainSpec> spec, Optional<PinnedToolchain> pinned, Optional<String> mirror) {
  public static final ToolchainChoice SYSTEM =
      new ToolchainChoice(Optional.empty(), Optional.empty(), Optional.empty());

  public ToolchainChoice with(PinnedToolchain toolchain) {
    return new ToolchainChoice(Optional.of(toolchain.spec()), Optional.of(toolchain), mirror);
  }

  /// Whether the toolchain of a lock is the one that is asked for, if one is.
  public boolean allows(Optional<PinnedToolchain> locked) {
    return spec.isEmpty() || spec.equals(locked.map(PinnedToolchain::spec));
  }
}
