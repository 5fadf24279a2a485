package org.asaman.formats.project;

import java.nio.file.Path;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Reads a `.venv` that is a redirect file (PEP 832): one line with the path of the environment.
public final class VenvRedirect {
  private VenvRedirect() {}

  /// Returns the environment that a redirect file names, or else `path` itself. Like uv, this
  /// follows only a redirect to an existing environment, so none can choose where one is created.
  public static Path follow(Path path) {
    if (!path.endsWith(".venv") || !FileAccessTracker.isRegularFile(path)) {
      return path;
    }
    String line = ProjectDependencyFiles.readPrefix(path, 4096).replaceFirst("\r?\n\\z", "");
    // Looking up a network path would make Windows log in to that host.
    return PortablePath.parse(line)
        .filter(target -> NetworkShares.find(target.toString()).isEmpty())
        .map(target -> PathCanonicalizer.of(path).resolveSibling(target))
        .filter(target -> FileAccessTracker.isRegularFile(target.resolve("pyvenv.cfg")))
        .map(PathCanonicalizer::of)
        .orElse(path);
  }
}
