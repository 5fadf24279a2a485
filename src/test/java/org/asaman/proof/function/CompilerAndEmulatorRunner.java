package org.asaman.proof.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.asaman.engine.host.process.ChildProcess;

/// Runs the compiler, the assembler and the emulator.
final class CompilerAndEmulatorRunner {
  private CompilerAndEmulatorRunner() {}

  static ChildProcess.ProcessResult run(Path folder, String input, String... command)
      throws Exception {
    return new ChildProcess(
            List.of(command), System.getenv(), folder, input, Duration.ofMinutes(30))
        .run();
  }

  /// The program must succeed.
  static String output(Path folder, String input, String... command) throws Exception {
    ChildProcess.ProcessResult ended = run(folder, input, command);
    assertThat(ended.exitCode()).as(ended.stderr()).isZero();
    return ended.stdout();
  }
}
