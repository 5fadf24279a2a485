package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.toml.TomlValueFormatter;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;

/// A shell script that uv runs instead of the environment's Python. uv starts Python to query its
/// paths, which would run the `.pth` files of every installed wheel. The script reports the same
/// paths, but starts Python with `-I -S`, so that no `.pth` file runs.
final class PythonShim {
  private PythonShim() {}

  /// Writes the script into `folder` and returns its path. Windows cannot run shell scripts, so it
  /// gets the environment's real Python.
  static Path write(Path folder, ProjectEnvironment environment, PythonInterpreter python) {
    if (OperatingSystem.isWindows()) {
      return environment.python();
    }
    String bootstrap =
        "import sys; _, sys.executable, sys.prefix, *_, code = sys.argv; sys.exec_prefix = sys.prefix; sys._base_executable = %s; del sys.argv[1:]; exec(code)"
            .formatted(TomlValueFormatter.string(python.binary()));
    Path prefix = environment.folder().toAbsolutePath().normalize();
    String command =
        Stream.of(python.binary(), "-I", "-S", "-B", "-c", bootstrap, environment.python(), prefix)
            .map(argument -> ShellQuoter.quote(argument.toString()))
            .collect(Collectors.joining(" "));
    Path script = folder.resolve("python").toAbsolutePath();
    try {
      Files.writeString(script, "#!/bin/sh\nexec " + command + " \"$@\"\n");
      return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw AsamanException.badFile(
          script,
          "failed to write this temporary script for the installer",
          e,
          Hint.of("pass a writable directory to `--cache-dir`"));
    }
  }
}
