package org.asaman.apps.cli.terminal;

import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.formats.problem.Wording;

/// Shows events while a command runs; closing it leaves the screen as lines only.
public interface Progress extends Listener, AutoCloseable {

  @Override
  default void close() {}

  /// The same without a line for each thing that is done or downloaded.
  default void count(Event event) {
    if (!(event instanceof Event.Finished || event instanceof Event.Download)) {
      on(event);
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
  static String line(Event event, boolean verbose) {
    return switch (event) {
      case Event.Planned _,
          Event.Provisional _,
          Event.Waiting _,
          Event.Stage _,
          Event.Step _,
          Event.Expected _,
          Event.LongBuild _ ->
          "";
      case Event.Overview(String text) -> text;
      case Event.Remark(Event message) -> line(message, verbose);
      case Event.Download(String file, long received, long size) ->
          received == 0 && (verbose || size >= 10_000_000)
              ? "note: downloading " + file + " (" + Wording.megabytes(size) + ")"
              : "";
      case Event.Detail(String text) -> "  " + text;
      case Event.Phase phase -> verbose ? phase.phase() + "  " + phase.subject() : "";
      case Event.Finished finished ->
          switch (finished.outcome()) {
            case BUILT -> ("built   " + finished.subject() + "  " + finished.detail()).strip();
            case CACHED -> ("cached  " + finished.subject() + "  " + finished.detail()).strip();
            case FETCHED -> "fetched " + finished.detail();
            case LOCKED -> "locked  " + finished.subject();
            case REPRODUCIBLE -> word(finished, "same") + finished.subject();
            case DIFFERENT -> ("differs " + finished.subject() + "  " + finished.detail()).strip();
            case FAILED -> word(finished, "failed") + finished.subject();
          };
      case Event.Note note -> "note: " + note.text();
      case Event.Replaced(String fileName) ->
          "note: "
              + fileName
              + " had different content, such as from other pins or another Python; it is replaced";
      case Event.Warning warning -> "warning: " + warning.text();
    };
  }

  private static String word(Event.Finished finished, String usual) {
    return String.format("%-7s ", finished.detail().isEmpty() ? usual : finished.detail());
  }
}
