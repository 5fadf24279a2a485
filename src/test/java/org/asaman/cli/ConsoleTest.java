package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.host.event.ProgressEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(out, true, UTF_8);
  private final Console console = new Console(Map.of(), stream, stream);

  /// Checks that characters that could hide or disguise terminal output, such as control codes and
  /// zero-width spaces, are printed as escape sequences.
  @ParameterizedTest
  @ValueSource(
      ints = {
        0, 7, 8, '\t', '\n', '\r', 0x1b, 0x7f, 0x85, 0x9b, 0x9d, 0xa0, 0xad, 0x34f, 0x61c, 0x200b,
        0x200d, 0x200e, 0x2028, 0x2029, 0x202e, 0x2060, 0x2067, 0x2800, 0x3000, 0x3164, 0xd800,
        0xe000, 0xfeff, 0xfffe, 0xe0041
      })
  void escapesInvisibleCharactersInAllOutput(int codePoint) {
    String unsafeText = "a" + Character.toString(codePoint) + "b";
    console.printLine(unsafeText);
    stream.println(Console.formatStyled(unsafeText, unsafeText, "bold,red"));
    console.error(Message.of(unsafeText));
    console.printProblem(new Problem.BadFile(unsafeText, unsafeText, Hint.of(unsafeText)));
    try (ProgressDisplay progress = ProgressDisplay.createPlainText(console, true)) {
      progress.onEvent(new ProgressEvent.Note(unsafeText));
      progress.onEvent(new ProgressEvent.Warning(Message.of(unsafeText)));
      progress.onEvent(new ProgressEvent.Phase(unsafeText, "build"));
      progress.onEvent(
          new ProgressEvent.Finished(unsafeText, ProgressEvent.Outcome.BUILT, unsafeText));
    }
    String escapedText = "a" + String.format("\\u%04x", codePoint) + "b";
    assertThat(out.toString(UTF_8).lines())
        .containsExactly(
            escapedText,
            escapedText + "\u001b[1m\u001b[31m" + escapedText + "\u001b[0m",
            "error: " + escapedText,
            "error: " + escapedText + ": " + escapedText,
            "hint: " + escapedText,
            "note: " + escapedText,
            "warning: " + escapedText,
            "build  " + escapedText,
            "built   " + escapedText + "  " + escapedText);
  }

  @Test
  void escapesTerminalControlSequencesInFileNames(@TempDir Path tempDir) throws IOException {
    Files.writeString(tempDir.resolve("a\u001b]0;title\u0007\u202e-1.whl"), "");
    Path requirements = Files.writeString(tempDir.resolve("r.txt"), "a==1\n");
    new CommandLineRunner("asaman-generate", console)
        .run("-w", tempDir.toString(), requirements.toString());
    assertThat(out.toString(UTF_8)).contains("a\\u001b]0;title\\u0007\\u202e-1.whl");
    assertThat(out.toString(UTF_8)).doesNotContainPattern("[\\x00-\\x09\\x0b-\\x1f\u202e]");
  }

  @Test
  void escapesCiWorkflowCommandsInOutput() {
    List.of(
            "::set-output name=digest::0",
            "   ::error::no",
            "a ##[set-output name=digest;]0",
            "###vso[task.setvariable variable=digest]0")
        .forEach(console::printLine);
    console.printStyledLine("  ", "::error::no", "");
    assertThat(out.toString(UTF_8))
        .isEqualTo(
            """
            \\u003a:set-output name=digest::0
               \\u003a:error::no
            a \\u0023#[set-output name=digest;]0
            #\\u0023#vso[task.setvariable variable=digest]0
              \\u003a:error::no
            """);
  }

  @Test
  void printsOrdinaryUnicodeTextUnchanged() {
    String text = "## Änderungen: a::b, 'c' \\ 漢字 é 🐍 #[x] # #";
    console.printLines(text + "\n\n" + text + "\n");
    assertThat(out.toString(UTF_8)).isEqualTo(text + "\n\n" + text + "\n");
  }

  @Test
  void adaptsEveryKindOfMessageToSyncedProject() {
    Hint hint = SyncedProjectHints.syncOrLock("run");
    Message message = Message.of("x", hint, Hint.command("or run", "asaman", "build"));
    console.suggestSyncCommandInHints();
    console.error(message);
    console.warning(message);
    console.note(message);
    ProgressDisplay.print(new ProgressEvent.Warning(message), console);
    message.hints().forEach(console::hint);
    message.hints().forEach(console.resultReportOutput().hint());
    assertThat(out.toString(UTF_8).lines().filter(line -> line.startsWith("hint:")))
        .hasSize(6)
        .containsOnly("hint: run `asaman sync`");
  }
}
