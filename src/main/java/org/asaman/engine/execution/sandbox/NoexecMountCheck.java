package org.asaman.engine.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Refuses a disk where build tools cannot load machine code. Many builds would go on without such
/// a tool, and make another wheel.
final class NoexecMountCheck {
  private NoexecMountCheck() {}

  /// @param folder a private one on that disk
  /// @param name what the user calls the place
  static void refuse(Path folder, String name, String hint) throws IOException {
    if (OperatingSystem.isWindows()) {
      return;
    }
    Path program = Files.createFile(folder.resolve("program"));
    FilePermissions.set(program, "rwx------");
    boolean runs = Files.isExecutable(program);
    Files.delete(program);
    if (!runs) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              name + " is mounted noexec, so build tools cannot run there", hint));
    }
  }
}
