package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Runs scripts with the system's `python3`, so that tests can compare asaman's behavior with
/// Python's.
final class TestPythonScriptRunner {
  private TestPythonScriptRunner() {}

  /// Runs a Python script with `input` on stdin, and returns its combined stdout and stderr.
  static String run(String script, byte[] input, Path... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("python3", "-I", "-c", script));
    Arrays.stream(arguments).map(Path::toString).forEach(command::add);
    Path outputFile = Files.createTempFile("python", ".out");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(outputFile.toFile())
            .start();
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input);
    }
    process.waitFor();
    String output = Files.readString(outputFile, UTF_8);
    Files.delete(outputFile);
    return output;
  }
}
