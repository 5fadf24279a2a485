package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.applock.PipenvManifest;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.OperatingSystem;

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
  public Optional<Path> parentOfNewEnvironment(PackageManagerRunner runner) {
    // Read the environment variables and the manifest directly, because Pipenv has no command that
    // prints its settings.
    PackageManagerConfigReader settings =
        new PackageManagerConfigReader(runner.project(), runner.host().environment(), Map.of());
    boolean isInProject =
        settings
            .environmentVariable("PIPENV_VENV_IN_PROJECT")
            .map(value -> value.matches("(?i)1|true|yes|on"))
            .or(() ->
                PipenvManifest.readIn(runner.project())
                    .map(PipenvManifest::settings)
                    .filter(table -> table.isBoolean("venv_in_project"))
                    .map(table -> table.isTrue("venv_in_project")))
            .orElseGet(() -> FileAccessTracker.isDirectory(runner.project().resolve(".venv")));
    return settings
        .environmentVariable("WORKON_HOME")
        .or(() ->
            settings.environmentVariable("XDG_DATA_HOME").map(folder -> folder + "/virtualenvs"))
        .or(() ->
            Optional.of(
                OperatingSystem.isWindows() ? "~/.virtualenvs" : "~/.local/share/virtualenvs"))
        .flatMap(PortablePath::parse)
        .filter(_ -> !isInProject);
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
