package org.asaman.engine.host.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Determines where programs run and which files they see: directly on the host, or inside another
/// root file system (rootfs).
///
/// A guest path is a path as the program sees it; [#toGuestPath] and [#toHostPath] convert. The
/// default methods implement running on the host.
public interface ExecutionContext {
  /// Runs programs directly on the host.
  ExecutionContext HOST = new ExecutionContext() {};

  /// A host file or folder that must be visible to the program.
  record Mount(Path path, boolean writable) {
    public static Mount readOnly(Path path) {
      return new Mount(path, false);
    }

    public static Mount writable(Path path) {
      return new Mount(path, true);
    }
  }

  /// Runs a program to completion. A context other than the host chooses its own working directory.
  ///
  /// In a rootfs, the program writes to a copy of each writable mount, and the copy replaces the
  /// original after it exits. A writable mount must be a temporary folder of the cache.
  default ChildProcess.ProcessResult run(ChildProcess process, List<Mount> mounts)
      throws IOException, TimeoutException {
    return process.run();
  }

  /// Returns the path at which programs in this context see a mounted host path.
  default Path toGuestPath(Path hostPath) {
    return hostPath;
  }

  /// Returns the host path for a path as programs in this context see it. The file need not exist.
  default Path toHostPath(Path guestPath) {
    return guestPath;
  }

  /// Adapts the caller's environment variables for programs that run in this context.
  default Map<String, String> environment(Map<String, String> hostEnvironment) {
    return hostEnvironment;
  }

  /// Returns a string that identifies the entire content of this context's file system. It is empty
  /// for the host, whose files are checked individually.
  default String fingerprint() {
    return "";
  }

  default boolean isHost() {
    return this == HOST;
  }
}
