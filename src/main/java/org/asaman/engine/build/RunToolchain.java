package org.asaman.engine.build;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.Once;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.InstalledToolchain;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.engine.toolchain.ToolchainChoice;
import org.asaman.formats.digest.Digest;

/// The pinned toolchain of a run, if it has one. It is resolved and installed on first use.
final class RunToolchain {
  private final Supplier<CondaForge> channel;
  private final Lazy<Optional<PinnedToolchain>> pinned;
  private final Optional<RootSystem> root;
  private final boolean hermetic;
  private final Once<PackagePins, RootSystem> roots = new Once<>();

  /// @param root in a hermetic run, that of the packages which all builds get
  RunToolchain(
      ToolchainChoice choice,
      Optional<RootSystem> root,
      Supplier<CondaForge> channel,
      boolean refresh) {
    this.channel = channel;
    this.root = root;
    this.hermetic = choice.hermetic() && root.isPresent();
    this.pinned =
        new Lazy<>(() ->
            choice
                .pinned()
                .or(() -> choice.spec().map(spec -> channel.get().resolve(spec, refresh))));
  }

  CondaForge channel() {
    return channel.get();
  }

  boolean isHermetic() {
    return hermetic;
  }

  Optional<PinnedToolchain> pinned() {
    return pinned.get();
  }

  /// All packages that the build of a source gets.
  Optional<PinnedToolchain> pinned(SourcePackage source) {
    return pinned().map(shared -> shared.with(source.pins()));
  }

  /// The folder of compilers beside a system. A hermetic build has them in its root instead.
  Optional<InstalledToolchain> installed() {
    return pinned().filter(_ -> !hermetic).map(packages -> channel().install(packages));
  }

  /// The same, if it has Cargo.
  Optional<InstalledToolchain> rust() {
    return pinned().filter(packages -> packages.spec().hasRust()).flatMap(_ -> installed());
  }

  /// The root that a source is built in. This downloads what the cache lacks.
  Optional<RootSystem> root(SourcePackage source) {
    return root.map(shared ->
        hermetic
            ? roots.get(
                source.pins(), () -> shared.with(channel().root(pinned(source).orElseThrow())))
            : shared);
  }

  Optional<Digest> rootDigest(SourcePackage source) {
    return hermetic
        ? pinned(source).map(channel()::rootDigest)
        : root.map(system -> system.root().digest());
  }
}
