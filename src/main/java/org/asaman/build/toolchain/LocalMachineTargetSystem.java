package org.asaman.build.toolchain;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;

/// Provides builds with the Python, compilers and libraries installed on this machine.
record LocalMachineTargetSystem(
    PythonInterpreter python,
    SandboxKind sandbox,
    Map<String, String> environment,
    Supplier<SystemToolchain> hostToolchain)
    implements TargetSystem {
  @Override
  public Optional<RootfsProgramRunner> rootfs(PackagePins pins) {
    return Optional.empty();
  }

  /// Returns the `PATH` variable for builds on Windows, or an empty map on other systems. `PATH`
  /// includes git's folder, because git has no standard location on Windows.
  @Override
  public SortedMap<String, String> variables() {
    if (!OperatingSystem.isWindows()) {
      return new TreeMap<>();
    }
    String path =
        Stream.concat(
                OperatingSystem.folderFromVariable(environment, "SYSTEMROOT")
                    .map(systemRoot -> systemRoot.resolve("System32"))
                    .stream(),
                ExecutableSearchPath.of(environment).find("git").map(Path::getParent).stream())
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    return new TreeMap<>(Map.of("PATH", path));
  }

  @Override
  public SystemToolchain unpinnedTools(Optional<BuildServer> remoteClient) {
    return remoteClient
        .map(remote -> remote.toolchain(workerRequirements(PackagePins.NONE)))
        .orElseGet(hostToolchain);
  }

  @Override
  public LocalActionExecutor startExecutor(DiskCacheStore store, PackagePins pins) {
    return LocalActionExecutor.create(
        store, sandbox, python.installationPaths(), hostToolchain.get(), environment);
  }

  @Override
  public List<String> describeSystemTools(Supplier<SystemToolchain> usedToolchain) {
    return usedToolchain.get().fingerprint().lines().toList();
  }
}
