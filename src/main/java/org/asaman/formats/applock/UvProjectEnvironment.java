package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Map;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.PortablePath;

/// Locates the virtual environment of a uv project without running uv.
public final class UvProjectEnvironment {
  private UvProjectEnvironment() {}

  public static Path locate(Path project, Map<String, String> variables) {
    return PortablePath.parse(variables.getOrDefault("UV_PROJECT_ENVIRONMENT", ""))
        .map(project::resolve)
        .orElseGet(() -> VenvRedirect.follow(project.resolve(".venv")));
  }
}
