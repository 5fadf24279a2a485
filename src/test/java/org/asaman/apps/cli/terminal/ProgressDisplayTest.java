package org.asaman.apps.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgressDisplayTest {
  private static final Path SCRIPT = Path.of("/usr/bin/script");

  /// Shows progress on the terminal of its standard error, and ends as a killed program does.
  static final class Killed {
    public static void main(String[] args) {
      Console console = new Console(Map.of("TERM", "xterm"), System.out, System.err);
      ProgressDisplay progress = ProgressDisplay.of(console, false, false);
      progress.onEvent(
          new ProgressEvent.Note(progress.getClass().getSimpleName() + "\u001b]0;title\u0007"));
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void aTerminalNeedsNoLibraryInTheTemporaryFolder(@TempDir Path folder) throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    assertThat(onATerminal(temporary, folder.resolve("out"))).contains("note: LiveProgress");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void progressOnATerminalShowsControlCharactersAsText(@TempDir Path folder) throws Exception {
    assertThat(onATerminal(folder, folder.resolve("out")))
        .contains("\\u001b]0;title\\u0007")
        .doesNotContain("\u001b]0;");
  }

  /// What the terminal got; standard output goes to a file, as in `asaman > out`.
  private static String onATerminal(Path temporary, Path out)
      throws IOException, InterruptedException {
    Needed.require(Files.isExecutable(SCRIPT), "script, of util-linux");
    List<String> java =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:-UsePerfData",
            "-Dstderr.encoding=UTF-8",
            "-Djava.io.tmpdir=" + temporary,
            "-cp",
            "'" + System.getProperty("java.class.path") + "'",
            "'" + Killed.class.getName() + "'",
            ">" + out);
    Process process =
        new ProcessBuilder(SCRIPT.toString(), "-qec", String.join(" ", java), "/dev/null")
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String shown = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(shown).isZero();
    return shown;
  }
}
