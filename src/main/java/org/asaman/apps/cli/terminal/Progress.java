package org.asaman.apps.cli.terminal;

import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.problem.ProblemFormatter;

/// Shows events while a command runs; closing it leaves the screen as lines only.
public interface Progress extends ProgressListener, AutoCloseable {

  @Override
  default void close() {}

  /// The same without a line for each thing that is done or downloaded.
  default void count(ProgressEvent event) {
    if (!(event instanceof ProgressEvent.Finished || event instanceof ProgressEvent.Download)) {
      onEvent(event);
    }
  }

  /// What suits the user's screen.
  static Progress of(Console console, boolean quiet, boolean verbose) {
    if (quiet) {
      return _ -> {};
    }
    return LiveProgress.terminal(console)
        .<Progress>map(terminal -> new LiveProgress(terminal, console.allowsColours(), verbose))
        .orElseGet(() -> plain(console, verbose));
  }

  /// Progress for output that is no terminal.
  static Progress plain(Console console, boolean verbose) {
    return new PlainProgress(console, verbose);
  }

  /// The one-line form of an event that stays on the screen; empty for those that only move a row.
  static String line(ProgressEvent event, boolean verbose) {
    return switch (event) {
      case ProgressEvent.WorkPlanned _,
          ProgressEvent.UncacheableRun _,
          ProgressEvent.Waiting _,
          ProgressEvent.Stage _,
          ProgressEvent.BuildProgress _,
          ProgressEvent.DurationEstimate _,
          ProgressEvent.LongBuild _ ->
          "";
      case ProgressEvent.Overview(String text) -> text;
      case ProgressEvent.VerboseMessage(ProgressEvent message) -> line(message, verbose);
      case ProgressEvent.Download(String file, long received, long size) ->
          received == 0 && (verbose || size >= 10_000_000)
              ? "note: downloading " + file + " (" + ProblemFormatter.formatMegabytes(size) + ")"
              : "";
      case ProgressEvent.WarningDetail(String text) -> "  " + text;
      case ProgressEvent.Phase phase -> verbose ? phase.phase() + "  " + phase.subject() : "";
      case ProgressEvent.Finished finished ->
          switch (finished.outcome()) {
            case BUILT -> ("built   " + finished.subject() + "  " + finished.detail()).strip();
            case CACHED -> ("cached  " + finished.subject() + "  " + finished.detail()).strip();
            case FETCHED -> "fetched " + finished.detail();
            case LOCKED -> "locked  " + finished.subject();
            case REPRODUCIBLE -> word(finished, "same") + finished.subject();
            case DIFFERENT -> ("differs " + finished.subject() + "  " + finished.detail()).strip();
            case FAILED -> word(finished, "failed") + finished.subject();
          };
      case ProgressEvent.Note note -> "note: " + note.text();
      case ProgressEvent.WheelReplaced(String fileName) ->
          "note: "
              + fileName
              + " had different content, such as from other pins or another Python; it is replaced";
      case ProgressEvent.Warning warning -> "warning: " + warning.text();
    };
  }

  private static String word(ProgressEvent.Finished finished, String usual) {
    return String.format("%-7s ", finished.detail().isEmpty() ? usual : finished.detail());
  }
}
