package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.host.process.ChildProcess;
import org.asaman.sync.read.SyncRequest;

/// The virtual environment of a pip project. pip does not manage environments, so asaman never runs
/// it.
final class PipEnvironmentAdapter implements EnvironmentAdapter {

  @Override
  public Optional<Path> queryLocation(PackageManagerRunner runner) {
    return Optional.empty();
  }

  @Override
  public ChildProcess.ProcessResult create(PackageManagerRunner runner, String python) {
    throw new IllegalStateException("pip creates no environments");
  }

  @Override
  public boolean isOwnPackage(String name) {
    return name.equals("pip") || name.equals("pip-tools");
  }

  @Override
  public Optional<Path> executable(
      Optional<Path> onPath, SyncRequest request, SharedBuildResources host) {
    return Optional.empty();
  }

  @Override
  public Optional<Path> alternativeLocation(Path project) {
    return Optional.of(project.resolve("venv"));
  }
}
