package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.host.process.ChildProcess;

/// The virtual environment of a Pipenv project.
final class PipenvEnvironmentAdapter implements EnvironmentAdapter {

  @Override
  public Optional<Path> queryLocation(PackageManagerRunner runner) {
    return runner.output(Map.of(), "--venv").flatMap(PackageManagerRunner::parsePath);
  }

  @Override
  public ChildProcess.ProcessResult create(PackageManagerRunner runner, String python) {
    return runner.run(Map.of(), "--python", python);
  }

  @Override
  public boolean isOwnPackage(String name) {
    return name.equals("pipenv");
  }

  @Override
  public boolean createsDedicatedEnvironments() {
    return true;
  }
}
