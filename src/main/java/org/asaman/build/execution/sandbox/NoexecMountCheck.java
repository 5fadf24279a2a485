package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.OperatingSystem;

/// Rejects a file system that is mounted `noexec`, because build tools with native code cannot run
/// there. Many builds would silently continue without those tools and produce a different wheel.
final class NoexecMountCheck {
  private NoexecMountCheck() {}

  /// Throws if files in `folder` cannot be executed.
  ///
  /// @param folder a private directory on the file system to check
  /// @param displayName names the location in the error message
  static void requireExecAllowed(Path folder, String displayName, Hint... hints)
      throws IOException {
    if (OperatingSystem.isWindows()) {
      return;
    }
    Path probeFile = Files.createFile(folder.resolve("program"));
    FilePermissions.set(probeFile, "rwx------");
    boolean isExecutable = Files.isExecutable(probeFile);
    Files.delete(probeFile);
    if (!isExecutable) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              displayName + " is mounted `noexec`, so build tools cannot run there", hints));
    }
  }
}
