package org.asaman.engine.build;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.InstalledToolchain;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.engine.toolchain.ToolchainChoice;

/// The pinned toolchain of a run, if it has one. It is resolved and installed on first use.
final class RunToolchain {
  private final Supplier<CondaForge> channel;
  private final Lazy<Optional<PinnedToolchain>> pinned;

  RunToolchain(ToolchainChoice choice, Supplier<CondaForge> channel, boolean refresh) {
    this.channel = channel;
    this.pinned =
        new Lazy<>(() ->
            choice
                .pinned()
                .or(() -> choice.spec().map(spec -> channel.get().resolve(spec, refresh))));
  }

  CondaForge channel() {
    return channel.get();
  }

  Optional<PinnedToolchain> pinned() {
    return pinned.get();
  }

  Optional<InstalledToolchain> installed() {
    return pinned().map(packages -> channel().install(packages));
  }

  /// The toolchain, if it has Cargo.
  Optional<InstalledToolchain> rust() {
    return pinned().filter(packages -> packages.spec().hasRust()).flatMap(_ -> installed());
  }
}
