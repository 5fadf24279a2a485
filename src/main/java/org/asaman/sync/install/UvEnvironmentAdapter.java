package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.applock.UvProjectEnvironment;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.process.ChildProcess;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.UvSettings;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The virtual environment of a uv project.
final class UvEnvironmentAdapter implements EnvironmentAdapter {

  @Override
  public Optional<Path> queryLocation(PackageManagerRunner runner) {
    return runner
        .output(
            Map.of(),
            "sync",
            "--frozen",
            "--dry-run",
            "--offline",
            "--only-dev",
            "--output-format",
            "json")
        .flatMap(UvEnvironmentAdapter::parseUvReport);
  }

  @Override
  public ChildProcess.ProcessResult create(PackageManagerRunner runner, String python) {
    return runner.run(Map.of(), "venv", "--allow-existing", "--python", python);
  }

  @Override
  public boolean isOwnPackage(String name) {
    return name.equals("uv");
  }

  @Override
  public Optional<Path> executable(
      Optional<Path> onPath, SyncRequest request, SharedBuildResources host) {
    // Only preview features, or a file named `.venv`, move the environment from its usual location.
    return UvSettings.of(request.input(), host.environment()).hasPreview()
            || FileAccessTracker.isRegularFile(request.root().resolve(".venv"))
        ? Optional.of(onPath.orElse(host.uv()))
        : Optional.empty();
  }

  @Override
  public Path guessLocation(Path project, Map<String, String> variables) {
    return UvProjectEnvironment.locate(project, variables);
  }

  @Override
  public String locationKey(Path project) {
    return ProjectDependencyFiles.readPrefix(project.resolve("pyproject.toml"), 1 << 20);
  }

  private static Optional<Path> parseUvReport(String json) {
    try {
      return PackageManagerRunner.parsePath(
          JsonMapper.shared().readTree(json).at("/sync/environment/path").asString(""));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }
}
