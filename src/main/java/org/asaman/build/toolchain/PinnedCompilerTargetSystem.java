package org.asaman.build.toolchain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.InstalledToolchain;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.hermetic.CondaPinValidator;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.python.PythonInterpreter;

/// Provides builds with the conda-forge compilers selected by `--toolchain`.
///
/// @param base the host or container image that supplies everything else, including Python
record PinnedCompilerTargetSystem(
    TargetSystem base,
    PinnedToolchain packages,
    CondaToolchainProvider conda,
    CondaPinValidator pinValidator)
    implements TargetSystem {
  @Override
  public Optional<PinnedToolchain> toolchain() {
    return Optional.of(packages);
  }

  @Override
  public void checkPins(
      PinnedBuildInputsFile file, SourcePackage source, ProgressListener listener) {
    pinValidator.validate(file, source, packages, listener);
  }

  @Override
  public Map<Digest, String> condaFiles(PackagePins pins) {
    return conda.downloadOfflineFiles(packages);
  }

  @Override
  public Optional<Supplier<InstalledToolchain>> compilers() {
    return Optional.of(() -> conda.install(packages));
  }

  @Override
  public List<String> describeSystemTools(Supplier<SystemToolchain> usedToolchain) {
    List<String> replacedTools =
        packages.spec().hasRust()
            ? List.of("cc", "c++", "ld", "rustc")
            : List.of("cc", "c++", "ld");
    return base.describeSystemTools(usedToolchain).stream()
        .filter(line -> !replacedTools.contains(line.split(":", 2)[0]))
        .toList();
  }

  @Override
  public PythonInterpreter python() {
    return base.python();
  }

  @Override
  public Optional<RootfsProgramRunner> rootfs(PackagePins pins) {
    return base.rootfs(pins);
  }

  @Override
  public SortedMap<String, String> variables() {
    return base.variables();
  }

  @Override
  public SystemToolchain unpinnedTools(Optional<BuildServer> remoteClient) {
    return base.unpinnedTools(remoteClient);
  }

  @Override
  public LocalActionExecutor startExecutor(DiskCacheStore store, PackagePins pins) {
    return base.startExecutor(store, pins);
  }

  @Override
  public Optional<BuildRecord.Root> describeRootfs() {
    return base.describeRootfs();
  }
}
