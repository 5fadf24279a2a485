package org.asaman.engine.system;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.LocalExecutor;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.exec.Toolchains;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.hermetic.PinCheck;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.remote.Cluster;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.InstalledToolchain;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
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
