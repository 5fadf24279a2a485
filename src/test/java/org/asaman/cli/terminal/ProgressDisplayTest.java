package org.asaman.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.host.event.ProgressEvent;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgressDisplayTest {
  private static final Path SCRIPT_EXECUTABLE = Path.of("/usr/bin/script");

  /// A program that prints one progress note to stderr, and then halts without running shutdown
  /// hooks, as if killed.
  static final class HaltingProgressProgram {
    public static void main(String[] args) {
      Console console = new Console(Map.of("TERM", "xterm"), System.out, System.err);
      ProgressDisplay progress = ProgressDisplay.create(console, false, false);
      progress.onEvent(
          new ProgressEvent.Note(progress.getClass().getSimpleName() + "\u001b]0;title\u0007"));
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void leavesNoTempFilesWhenKilled(@TempDir Path tempDir) throws Exception {
    Path javaTempDir = Files.createDirectory(tempDir.resolve("tmp"));
    assertThat(runInPseudoTerminal(javaTempDir, tempDir.resolve("out")))
        .contains("note:\u001b[0m LiveProgress");
    assertThat(javaTempDir).isEmptyDirectory();
  }

  @Test
  void escapesControlCharactersInTerminalProgress(@TempDir Path tempDir) throws Exception {
    assertThat(runInPseudoTerminal(tempDir, tempDir.resolve("out")))
        .contains("\\u001b]0;title\\u0007")
        .doesNotContain("\u001b]0;");
  }

  /// Runs a small program that prints a progress message in a pseudo-terminal, and returns the text
  /// that the terminal shows.
  private static String runInPseudoTerminal(Path javaTempDir, Path stdoutFile)
      throws IOException, InterruptedException {
    TestPrerequisites.require(Files.isExecutable(SCRIPT_EXECUTABLE), "script, of util-linux");
    List<String> javaCommand =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:-UsePerfData",
            "-Dstderr.encoding=UTF-8",
            "-Djava.io.tmpdir=" + javaTempDir,
            "-cp",
            "'" + System.getProperty("java.class.path") + "'",
            "'" + HaltingProgressProgram.class.getName() + "'",
            ">" + stdoutFile);
    Process process =
        new ProcessBuilder(
                SCRIPT_EXECUTABLE.toString(), "-qec", String.join(" ", javaCommand), "/dev/null")
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String terminalOutput = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(terminalOutput).isZero();
    return terminalOutput;
  }
}
