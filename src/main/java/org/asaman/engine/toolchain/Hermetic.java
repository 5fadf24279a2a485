package org.asaman.engine.toolchain;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.execution.sandbox.RootSystem;
import org.asaman.engine.execution.sandbox.SandboxChoice;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.PinCheck;
import org.asaman.engine.toolchain.hermetic.PinChooser;
import org.asaman.engine.toolchain.hermetic.PinUpgrader;
import org.asaman.engine.toolchain.hermetic.UpgradeScope;
import org.asaman.engine.host.concurrent.Once;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.platform.SystemPackages;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.conda.CondaForge;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;

/// Nothing but packages of conda-forge. Each build has a root of its own: the shared packages, and
/// its compilers and libraries.
final class Hermetic implements TargetSystem {
  private final PinnedToolchain shared;
  private final CondaForge channel;
  private final Store store;
  private final RootSystem sharedRoot;
  private final Interpreter toolPython;
  private final Interpreter python;
  private final PinCheck check;
  private final Once<PackagePins, RootSystem> roots = new Once<>();

  /// Downloads the shared packages that the cache lacks, and asks their Python about itself.
  Hermetic(PinnedToolchain shared, CondaForge channel, BuildHost host, SandboxChoice sandbox) {
    this.shared = shared;
    this.channel = channel;
    this.store = host.store();
    this.sharedRoot =
        RootSystem.startPinned(store, channel.root(shared), sandbox, host.environment());
    this.toolPython =
        Interpreter.probe(
            "python" + shared.spec().python(), host.environment(), sharedRoot, host.files());
    this.python = shared.spec().method().target(toolPython);
    this.check = new PinCheck(store, channel, python.markers());
  }

  @Override
  public Interpreter python() {
    return python;
  }

  @Override
  public Interpreter toolPython() {
    return toolPython;
  }

  @Override
  public Optional<PinnedToolchain> toolchain() {
    return Optional.of(shared);
  }

  @Override
  public SourcePackage withPins(
      SourcePackage plain,
      Optional<PackagePins> locked,
      PackageIndex index,
      CachePolicy cachePolicy,
      Listener listener) {
    SourcePackage source = plain.withDefaults(shared.spec().defaults());
    return source.with(
        locked.orElseGet(() ->
            new PinChooser(store, channel, shared, index, python.markers(), cachePolicy, listener)
                .of(source)));
  }

  @Override
  public Optional<PinUpgrader> upgrader(
      UpgradeScope upgrade, LockedPackage entry, SourcePackage source, Listener listener) {
    return Optional.of(
        new PinUpgrader(store, channel, python.markers(), upgrade, entry, source, listener));
  }

  @Override
  public void checkPins(PinFile file, SourcePackage source, Listener listener) {
    check.require(file, source, shared.with(source.pins()), listener);
  }

  @Override
  public List<CondaPackage> packagesAfter(Instant cutoff, PackagePins pins) {
    return channel.publishedAfter(cutoff, shared.with(pins));
  }

  @Override
  public boolean isBasePackage(CondaPackage pin) {
    return shared.packages().contains(pin)
        && !channel.unneeded(shared, List.of(), CachePolicy.USE).contains(pin);
  }

  @Override
  public boolean locksLibraries() {
    return true;
  }

  @Override
  public Map<Digest, String> downloads(PackagePins pins) {
    return channel.files(shared.with(pins));
  }

  @Override
  public Optional<RootSystem> root(PackagePins pins) {
    return Optional.of(roots.get(pins, () -> sharedRoot.with(channel.root(shared.with(pins)))));
  }

  @Override
  public Optional<Digest> rootDigest(PackagePins pins) {
    return Optional.of(channel.rootDigest(shared.with(pins)));
  }

  @Override
  public String cargoKey(PackagePins pins) {
    return python.fingerprint() + pins;
  }

  @Override
  public boolean bundlesLibraries() {
    return true;
  }

  @Override
  public SystemPackages packageNames() {
    return SystemPackages.CONDA_FORGE;
  }
}
