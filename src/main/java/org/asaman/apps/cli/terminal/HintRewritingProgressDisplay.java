package org.asaman.apps.cli.terminal;

import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SyncedProjectHints;

/// A progress display for projects that use `asaman sync`. Rewrites hints so that they suggest
/// `asaman sync` instead of `asaman lock` or `asaman build`.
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
