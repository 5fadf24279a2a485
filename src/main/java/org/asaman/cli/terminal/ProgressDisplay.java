package org.asaman.cli.terminal;

import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

/// Shows progress events while a command runs. Closing the display erases any animated progress
/// lines.
public interface ProgressDisplay extends ProgressListener, AutoCloseable {

  @Override
  default void close() {}

  /// Handles a progress event, but suppresses routine lines such as `built six 1.16.0`. Warnings
  /// and notes are still printed.
  default void onEventQuietly(ProgressEvent event) {
    if (!(event instanceof ProgressEvent.Finished || event instanceof ProgressEvent.Download)) {
      onEvent(event);
    }
  }

  /// Returns an animated display for a terminal, a plain-text display for other output, or a silent
  /// display if `quiet` is set.
  static ProgressDisplay create(Console console, boolean quiet, boolean verbose) {
    if (quiet) {
      return _ -> {};
    }
    return LiveProgressDisplay.openTerminal(console)
        .<ProgressDisplay>map(terminal -> new LiveProgressDisplay(terminal, console, verbose))
        .orElseGet(() -> createPlainText(console, verbose));
  }

  /// Returns a display that prints plain lines, suitable for a file or pipe.
  static ProgressDisplay createPlainText(Console console, boolean verbose) {
    return new PlainTextProgressDisplay(console, verbose);
  }

  /// Prints the message of a progress event, such as a warning, directly to the console.
  static void print(ProgressEvent event, Console console) {
    print(event, console.messagePrinter(), /* verbose= */ false);
  }

  /// Prints the message for an event, such as a warning or a finished build. Prints nothing for
  /// events that only update the progress animation.
  static void print(ProgressEvent event, MessagePrinter printer, boolean verbose) {
    switch (event) {
      case ProgressEvent.Overview(String text) -> printer.status(text);
      case ProgressEvent.VerboseMessage(ProgressEvent message) when verbose ->
          print(message, printer, verbose);
      case ProgressEvent.Download(String file, long receivedBytes, long size)
          when receivedBytes == 0 && (verbose || size >= 10_000_000) ->
          printer.note(
              Message.of(
                  "downloading " + file + " (" + ProblemFormatter.formatMegabytes(size) + ")"));
      case ProgressEvent.Phase(String subject, String phase) when verbose ->
          printer.status(phase + "  " + subject);
      case ProgressEvent.Finished finishedEvent -> printFinished(finishedEvent, printer);
      case ProgressEvent.Note(Message message) -> printer.note(message);
      case ProgressEvent.WheelReplaced(String fileName) ->
          printer.note(
              Message.of("replaced " + fileName + ", which had different content")
                  .withDetail("it may have been built with other build dependencies or Python"));
      case ProgressEvent.Warning(Message message) -> printer.warning(message);
      default -> {}
    }
  }

  private static void printFinished(ProgressEvent.Finished finishedEvent, MessagePrinter printer) {
    String subject = finishedEvent.subject();
    String detail = finishedEvent.detail();
    String line =
        switch (finishedEvent.outcome()) {
          case BUILT -> ("built   " + subject + "  " + detail).strip();
          case CACHED -> ("cached  " + subject + "  " + detail).strip();
          case FETCHED -> "fetched " + detail;
          case LOCKED -> "locked  " + subject;
          case REPRODUCIBLE -> "%-7s %s".formatted(detail.isEmpty() ? "same" : detail, subject);
          case DIFFERENT -> ("differs " + subject + "  " + detail).strip();
          case FAILED -> "%-7s %s".formatted(detail.isEmpty() ? "failed" : detail, subject);
        };
    String style =
        switch (finishedEvent.outcome()) {
          case BUILT, LOCKED, FETCHED, REPRODUCIBLE -> "green";
          case CACHED -> "cyan";
          case DIFFERENT, FAILED -> "bold,red";
        };
    printer.status(line, style);
  }
}
