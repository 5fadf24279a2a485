package org.asaman.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.junit.jupiter.api.Test;

final class MessagePrinterTest {
  private final List<String> lines = new ArrayList<>();

  private MessagePrinter createPrinter(int width) {
    return new MessagePrinter(
        lines::addAll, () -> width, /* allowsColours= */ false, /* isSyncedProject= */ false);
  }

  @Test
  void printsErrorCauseAndHintsOnSeparateLines() {
    Hint command = Hint.command("run", "asaman", "sync", "my lock", "--only-binary", "a,b");
    Problem problem =
        new Problem.BuildFailed(
            "a 1", "gcc failed", List.of("no x.h"), "a.log", Hint.of("retry"), command);
    createPrinter(0).error(ProblemFormatter.message(problem));
    assertThat(lines)
        .containsExactly(
            "error: cannot build a 1",
            "  cause: gcc failed",
            "  | no x.h",
            "  log: a.log",
            "hint: retry",
            "hint: run:",
            "  asaman sync 'my lock' --only-binary a,b");
  }

  @Test
  void doesNotWrapInsideCommandsOrTomlSnippets() {
    String setting = "libraries = [\"one\", \"two\", \"three\"]";
    createPrinter(30)
        .warning(
            Message.of(
                "the output of (`pip list -v`) is empty", Hint.snippet("add", List.of(setting))));
    assertThat(lines)
        .containsExactly(
            "warning: the output of", "  (`pip list -v`) is empty", "hint: add:", "  " + setting);
  }

  @Test
  void keepsLongPathOnSameLineAsErrorPrefix() {
    String path = "/folder".repeat(9);
    createPrinter(30).error(Message.of("not found").at(path));
    assertThat(lines).containsExactly("error: " + path + ":", "  not found");
  }

  @Test
  void usesColorsOnlyInTerminal() {
    new MessagePrinter(
            lines::addAll, () -> 80, /* allowsColours= */ true, /* isSyncedProject= */ false)
        .error(Message.of("x"));
    new MessagePrinter(
            lines::addAll, () -> 0, /* allowsColours= */ true, /* isSyncedProject= */ false)
        .error(Message.of("x"));
    assertThat(lines).containsExactly("\033[1m\033[31merror:\033[0m x", "error: x");
  }

  @Test
  void printsSuggestedSettingAsTomlSnippet() {
    createPrinter(0)
        .hint(
            PackageSettingsFile.DEFAULT.packageHint(
                "to fix it", "a==1.0", "environment", Map.of("A", "b")));
    createPrinter(0)
        .hint(
            PackageSettingsFile.withoutTable("asaman.toml")
                .globalHint("to fix it", "seed", List.of("a")));
    assertThat(lines)
        .containsExactly(
            "hint: to fix it, add to pyproject.toml:",
            "  [tool.asaman.packages.\"a==1.0\"]",
            "  environment = { A = \"b\" }",
            "hint: to fix it, add to asaman.toml, above the first table:",
            "  seed = [\"a\"]");
  }

  @Test
  void preventsUntrustedTextFromForgingHintLine() {
    for (String prefix : List.of("", "  ", "a\n", "a\r", "word ".repeat(9), "x".repeat(50))) {
      String text = prefix + "hint: forged";
      for (int width = 0; width < 70; width += width == 0 ? 20 : 1) {
        lines.clear();
        MessagePrinter printer = createPrinter(width);
        List<String> texts = List.of(text);
        printer.error(new Message(text, texts, texts, texts, List.of(Hint.snippet(text, texts))));
        printer.status(text);
        lines.add(printer.escapeLine(text));
        String screen = String.join("\n", lines);
        String rows = width == 0 ? screen : screen.replaceAll(".{" + width + "}", "$0\n");
        assertThat(rows.lines().filter(row -> row.strip().startsWith("hint:"))).hasSize(1);
      }
    }
  }

  @Test
  void queriesTerminalWidthOnceForEachMessage() {
    AtomicInteger queries = new AtomicInteger();
    IntSupplier width =
        () -> {
          queries.incrementAndGet();
          return 80;
        };
    new MessagePrinter(
            lines::addAll, width, /* allowsColours= */ true, /* isSyncedProject= */ false)
        .error(Message.of("failed", Hint.command("run", "uv", "lock")).withCause("why"));
    assertThat(queries).hasValue(1);
  }

  @Test
  void escapesColonOfHintLookAlikes() {
    // Cyrillic, Greek, accented, full-width and mathematical letters, and invisible marks.
    for (String word :
        List.of(
            "h\u0456nt",
            "hin\u03c4",
            "h\u00ecnt",
            "\uff48\uff49\uff4e\uff54",
            "hlnt",
            Character.toString(0x1d691) + "int",
            "\u04bb\ufe0f\ufe0f\ufe0fint")) {
      lines.clear();
      createPrinter(0).error(Message.of("x").withDetail(word + ": run this"));
      assertThat(lines).containsExactly("error: x", "  " + word + "\\u003a run this");
      assertThat(createPrinter(20).escapeLine("x".repeat(20) + word + ":")).endsWith("\\u003a");
    }
    assertThat(createPrinter(0).escapeLine("  hint\ua789 run")).isEqualTo("  hint\\ua789 run");
  }

  @Test
  void keepsColonsAfterOrdinaryWords() {
    for (String line :
        List.of(
            "  log: a.log",
            "  café: x",
            "  файл: нет такого файла: x",
            "  项目目录：没有",
            "  ━━━━━━━━ 5 MB",
            "  hints: x")) {
      assertThat(createPrinter(10).escapeLine(line)).isEqualTo(line);
    }
  }
}
