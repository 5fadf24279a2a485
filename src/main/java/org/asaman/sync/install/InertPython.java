package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.process.OperatingSystem;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ShellWords;
import org.asaman.formats.toml.TomlText;

/// uv starts the Python of an environment to ask for its paths, and Python then runs the `.pth`
/// files of every installed wheel. This script answers in its place, with a Python that reads none
/// of them.
final class InertPython {
  private InertPython() {}

  /// Writes the script into a folder. Windows cannot start one, and gets the environment's own
  /// program.
  static Path in(Path folder, ProjectEnvironment environment, Interpreter python) {
    if (OperatingSystem.isWindows()) {
      return environment.python();
    }
    String start =
        "import sys; _, sys.executable, sys.prefix, *_, code = sys.argv; sys.exec_prefix = sys.prefix; sys._base_executable = %s; del sys.argv[1:]; exec(code)"
            .formatted(TomlText.string(python.binary()));
    String command =
        Stream.of(
                python.binary(),
                "-I",
                "-S",
                "-B",
                "-c",
                start,
                environment.python(),
                environment.folder().toAbsolutePath().normalize())
            .map(word -> ShellWords.quote(word.toString()))
            .collect(Collectors.joining(" "));
    Path script = folder.resolve("python").toAbsolutePath();
    try {
      Files.writeString(script, "#!/bin/sh\nexec " + command + " \"$@\"\n");
      return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw AsamanException.badFile(script, "cannot be written", e, "choose another --cache-dir");
    }
  }
}
