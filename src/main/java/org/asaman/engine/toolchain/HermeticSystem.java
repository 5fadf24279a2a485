package org.asaman.engine.toolchain;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.CondaPinCheck;
import org.asaman.engine.toolchain.hermetic.CondaPinResolver;
import org.asaman.engine.toolchain.hermetic.CondaPinUpgrader;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;

/// Nothing but packages of conda-forge. Each build has a root of its own: the shared packages, and
/// its compilers and libraries.
final class HermeticSystem implements TargetSystem {
  private final PinnedToolchain shared;
  private final CondaToolchainProvider channel;
  private final CacheStore store;
  private final RootfsExecutionContext sharedRoot;
  private final Interpreter toolPython;
  private final Interpreter python;
  private final CondaPinCheck check;
  private final OnceMap<PackagePins, RootfsExecutionContext> roots = new OnceMap<>();

  /// Downloads the shared packages that the cache lacks, and asks their Python about itself.
  HermeticSystem(PinnedToolchain shared, CondaToolchainProvider channel, BuildContext host, SandboxKind sandbox) {
    this.shared = shared;
    this.channel = channel;
    this.store = host.store();
    this.sharedRoot =
        RootfsExecutionContext.startPinned(store, channel.root(shared), sandbox, host.environment());
    this.toolPython =
        Interpreter.probe(
            "python" + shared.spec().python(), host.environment(), sharedRoot, host.files());
    this.python = shared.spec().method().target(toolPython);
    this.check = new CondaPinCheck(store, channel, python.markers());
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
      IndexClient index,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    SourcePackage source = plain.withDefaults(shared.spec().defaults());
    return source.with(
        locked.orElseGet(() ->
            new CondaPinResolver(store, channel, shared, index, python.markers(), cachePolicy, listener)
                .of(source)));
  }

  @Override
  public Optional<CondaPinUpgrader> upgrader(
      CondaUpgradeScope upgrade, LockedPackage entry, SourcePackage source, ProgressListener listener) {
    return Optional.of(
        new CondaPinUpgrader(store, channel, python.markers(), upgrade, entry, source, listener));
  }

  @Override
  public void checkPins(PinFile file, SourcePackage source, ProgressListener listener) {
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
  public Optional<RootfsExecutionContext> root(PackagePins pins) {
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
  public DistroPackageNames packageNames() {
    return DistroPackageNames.CONDA_FORGE;
  }
}
