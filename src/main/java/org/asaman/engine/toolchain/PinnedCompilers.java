package org.asaman.engine.toolchain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.sandbox.RootSystem;
import org.asaman.engine.execution.sandbox.Toolchains;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.PinCheck;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.execution.remote.Cluster;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.conda.CondaForge;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;

/// This machine or an image, with the compilers of `--toolchain` in place of its own.
record PinnedCompilers(
    TargetSystem base, PinnedToolchain packages, CondaForge channel, PinCheck check)
    implements TargetSystem {
  @Override
  public Optional<PinnedToolchain> toolchain() {
    return Optional.of(packages);
  }

  @Override
  public void checkPins(PinFile file, SourcePackage source, Listener listener) {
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
  public List<String> recordedTools(Supplier<Toolchains> used) {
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
  public Optional<RootSystem> root(PackagePins pins) {
    return base.root(pins);
  }

  @Override
  public SortedMap<String, String> variables() {
    return base.variables();
  }

  @Override
  public Toolchains unpinnedTools(Optional<Cluster> workers) {
    return base.unpinnedTools(workers);
  }

  @Override
  public LocalExecutor start(Store store, PackagePins pins) {
    return base.start(store, pins);
  }

  @Override
  public Optional<BuildRecord.Root> recordedRoot() {
    return base.recordedRoot();
  }
}
