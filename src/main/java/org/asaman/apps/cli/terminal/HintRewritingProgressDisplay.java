package org.asaman.apps.cli.terminal;

import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SyncedProjectHints;

/// Adapts the hints of notes and warnings to a project that uses `asaman sync`.
record HintRewritingProgressDisplay(ProgressDisplay delegate) implements ProgressDisplay {
  @Override
  public void onEvent(ProgressEvent event) {
    delegate.onEvent(adapt(event));
  }

  @Override
  public void onEventQuietly(ProgressEvent event) {
    delegate.onEventQuietly(adapt(event));
  }

  @Override
  public void close() {
    delegate.close();
  }

  private static ProgressEvent adapt(ProgressEvent event) {
    return switch (event) {
      case ProgressEvent.Note(Message message) ->
          new ProgressEvent.Note(SyncedProjectHints.adapt(message));
      case ProgressEvent.Warning(Message message) ->
          new ProgressEvent.Warning(SyncedProjectHints.adapt(message));
      case ProgressEvent.VerboseMessage(ProgressEvent message) ->
          new ProgressEvent.VerboseMessage(adapt(message));
      default -> event;
    };
  }
}
