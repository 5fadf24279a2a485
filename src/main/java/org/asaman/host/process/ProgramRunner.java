package org.asaman.host.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Runs programs either on the host (the default) or inside a container.
///
/// A file's path inside the container is called its guest path, and may differ from its host path.
public interface ProgramRunner {
  /// Runs programs directly on the host.
  ProgramRunner HOST = new ProgramRunner() {};

  /// A host file or folder that must be visible to the program.
  record Mount(Path path, boolean writable) {
    public static Mount readOnly(Path path) {
      return new Mount(path, false);
    }

    public static Mount writable(Path path) {
      return new Mount(path, true);
    }
  }

  /// Runs a program on the host or in a container, and waits for it to exit. Containers ignore the
  /// working directory set in `process`.
  ///
  /// A container works on a copy of each writable mount, and that copy then replaces the original
  /// folder. Writable mounts must therefore come from `DiskCacheStore.createTempFolder`.
  default ChildProcess.ProcessResult run(ChildProcess process, List<Mount> mounts)
      throws IOException, TimeoutException {
    return process.run();
  }

  /// Converts the path of a mounted host file to its path inside the container. Without a
  /// container, returns the path unchanged.
  default Path toGuestPath(Path hostPath) {
    return hostPath;
  }

  /// Converts a path inside the container to the corresponding path on the host. Without a
  /// container, returns the path unchanged. The file need not exist.
  default Path toHostPath(Path guestPath) {
    return guestPath;
  }

  /// Returns the environment variables to run a program with. Outside a container, this is just
  /// `hostEnvironment`.
  default Map<String, String> environment(Map<String, String> hostEnvironment) {
    return hostEnvironment;
  }

  /// Returns a cache key for the content of the root file system that programs run in.
  ///
  /// Returns `""` if programs run directly on the host. In that case, callers must hash the
  /// relevant host files themselves.
  default String fingerprint() {
    return "";
  }

  default boolean isHost() {
    return this == HOST;
  }
}
