package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Creates virtual environments for tests. They have no pip of their own, because installing and
/// compiling it takes several seconds.
public final class TestVenv {
  private TestVenv() {}

  public static void create(Path directory) throws IOException, InterruptedException {
    runPython("-m", "venv", "--without-pip", directory.toString());
  }

  /// Creates an environment with the packages of a requirements file, and no dependencies of them.
  public static void create(Path directory, String requirementsFile)
      throws IOException, InterruptedException {
    create(directory);
    runPython(
        "-m",
        "pip",
        "--python",
        directory.toString(),
        "install",
        "-q",
        "--no-compile",
        "--no-deps",
        "-r",
        requirementsFile);
  }

  private static void runPython(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder command = new ProcessBuilder("python3").redirectErrorStream(true);
    command.command().addAll(List.of(arguments));
    Process process = command.start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as("%s", output).isZero();
  }
}
