package org.asaman.engine.toolchain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.CondaPinCheck;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;

/// This machine or an image, with the compilers of `--toolchain` in place of its own.
record PinnedToolchainSystem(
    TargetSystem base, PinnedToolchain packages, CondaToolchainProvider channel, CondaPinCheck check)
    implements TargetSystem {
  @Override
  public Optional<PinnedToolchain> toolchain() {
    return Optional.of(packages);
  }

  @Override
  public void checkPins(PinFile file, SourcePackage source, ProgressListener listener) {
    check.require(file, source, packages, listener);
  }

  @Override
  public Map<Digest, String> downloads(PackagePins pins) {
    return channel.files(packages);
  }

  @Override
  public Optional<Supplier<InstalledToolchain>> compilers() {
    return Optional.of(() -> channel.install(packages));
  }

  @Override
  public List<String> recordedTools(Supplier<SystemToolchain> used) {
    List<String> replaced =
        packages.spec().hasRust()
            ? List.of("cc", "c++", "ld", "rustc")
            : List.of("cc", "c++", "ld");
    return base.recordedTools(used).stream()
        .filter(line -> !replaced.contains(line.split(":", 2)[0]))
        .toList();
  }

  @Override
  public Interpreter python() {
    return base.python();
  }

  @Override
  public Optional<RootfsExecutionContext> root(PackagePins pins) {
    return base.root(pins);
  }

  @Override
  public SortedMap<String, String> variables() {
    return base.variables();
  }

  @Override
  public SystemToolchain unpinnedTools(Optional<RemoteCluster> workers) {
    return base.unpinnedTools(workers);
  }

  @Override
  public LocalExecutor start(CacheStore store, PackagePins pins) {
    return base.start(store, pins);
  }

  @Override
  public Optional<BuildRecord.Root> recordedRoot() {
    return base.recordedRoot();
  }
}
