package org.asaman.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ToolKind;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;

class TerminalOutputLayoutTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void truncatesLongTableCellToFit80Columns() {
    PrintStream stream = new PrintStream(out, true, UTF_8);
    new Console(Map.of(), stream, stream)
        .printTable(
            List.of(
                List.of("PACKAGE", "WHEEL", "SHA256", "RESULT"),
                List.of(
                    "charset-normalizer",
                    "w".repeat(90) + ".whl",
                    "0123456789ab",
                    "built, lacks 3 files")));
    assertThat(out.toString(UTF_8).lines())
        .allMatch(line -> line.length() <= 80)
        .last()
        .asString()
        .matches("charset-normalizer  \\.{3}w+\\.whl  0123456789ab  built, lacks 3 files");
  }

  @Test
  void resetsProgressCounterBetweenLockingAndBuilding() throws IOException {
    Console console = new Console(Map.of(), System.out, System.err);
    try (LiveProgressDisplay progress =
        new LiveProgressDisplay(
            new DumbTerminal(InputStream.nullInputStream(), out), console, false)) {
      progress.onEvent(new ProgressEvent.Download("a.tar.gz", 2_000_000, 9_000_000));
      progress.onEvent(new ProgressEvent.Note("draws the screen"));
      for (ProgressEvent.Outcome outcome :
          List.of(ProgressEvent.Outcome.LOCKED, ProgressEvent.Outcome.BUILT)) {
        progress.onEvent(new ProgressEvent.WorkPlanned(1));
        progress.onEvent(new ProgressEvent.Finished("a 1", outcome, ""));
      }
    }
    assertThat(out.toString(UTF_8))
        .contains("2 of 9 MB", "1/1  1 locked", "1/1  1 built")
        .doesNotContain("0/0", "2/");
  }

  @Test
  void namesTheToolsThatAreBeingFetchedInPlaceOfTheStage() throws IOException {
    Console console = new Console(Map.of(), System.out, System.err);
    try (LiveProgressDisplay progress =
        new LiveProgressDisplay(
            new DumbTerminal(InputStream.nullInputStream(), out), console, false)) {
      progress.onEvent(new ProgressEvent.Stage("building for Python 3.13"));
      for (Set<ToolKind> kinds :
          List.of(Set.of(ToolKind.values()), Set.of(ToolKind.COMPILERS), Set.<ToolKind>of())) {
        progress.onEvent(new ProgressEvent.FetchingTools(kinds));
        progress.onEvent(new ProgressEvent.Note("draws the screen"));
      }
    }
    assertThat(out.toString(UTF_8))
        .containsSubsequence(
            "getting Python, compilers and libraries  elapsed",
            "getting compilers  elapsed",
            "building for Python 3.13  elapsed");
  }

  @Test
  void namesTheToolsThatAreBeingFetchedInPlainStatusLines() {
    PrintStream stream = new PrintStream(out, true, UTF_8);
    try (PlainTextProgressDisplay progress =
        new PlainTextProgressDisplay(new Console(Map.of(), stream, stream), false)) {
      for (Set<ToolKind> kinds : List.of(Set.of(ToolKind.COMPILERS), Set.<ToolKind>of())) {
        progress.onEvent(new ProgressEvent.FetchingTools(kinds));
        progress.printLongRunningTasks();
      }
    }
    assertThat(out.toString(UTF_8).lines()).containsExactly("getting compilers");
  }
}
