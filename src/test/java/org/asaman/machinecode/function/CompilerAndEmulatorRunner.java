package org.asaman.machinecode.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.asaman.host.process.ChildProcess;

/// Runs the external programs that the x86 tests need: GCC, the assembler and the CPU emulator.
final class CompilerAndEmulatorRunner {
  private CompilerAndEmulatorRunner() {}

  static ChildProcess.ProcessResult run(Path workingDirectory, String stdin, String... command)
      throws Exception {
    return new ChildProcess(
            List.of(command), System.getenv(), workingDirectory, stdin, Duration.ofMinutes(30))
        .run();
  }

  /// Runs a command, asserts that its exit code is 0, and returns its standard output.
  static String runAndReadStdout(Path workingDirectory, String stdin, String... command)
      throws Exception {
    ChildProcess.ProcessResult result = run(workingDirectory, stdin, command);
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return result.stdout();
  }
}
