package org.asaman.engine.host.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Runs programs either directly on the host or inside another root file system, such as a
/// container image. The default methods run on the host.
///
/// A file may have a different path inside the container, called its guest path. [#toGuestPath] and
/// [#toHostPath] convert between the two.
public interface ProcessExecutionContext {
  /// Runs programs directly on the host.
  ProcessExecutionContext HOST = new ProcessExecutionContext() {};

  /// A host file or folder that must be visible to the program.
  record Mount(Path path, boolean writable) {
    public static Mount readOnly(Path path) {
      return new Mount(path, false);
    }

    public static Mount writable(Path path) {
      return new Mount(path, true);
    }
  }

  /// Runs a program and waits for it to exit. In a container, the requested working directory is
  /// ignored.
  ///
  /// Writable mounts must be temporary folders from `CacheStore.createTempFolder`. After a run in a
  /// container, each of these folders is deleted and replaced with the container's modified copy.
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

  /// Returns a string for cache keys that identifies the content of the container's root file
  /// system. For the host it is empty, and callers must hash the individual files that they depend
  /// on.
  default String fingerprint() {
    return "";
  }

  default boolean isHost() {
    return this == HOST;
  }
}
