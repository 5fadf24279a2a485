package org.asaman.engine.service.event;

/// Receives the progress events of a command. Implementations must be thread-safe, because events
/// come from any thread.
@FunctionalInterface
public interface ProgressListener {
  void onEvent(ProgressEvent event);

  default void warn(String text) {
    onEvent(new ProgressEvent.Warning(text));
  }

  default void note(String text) {
    onEvent(new ProgressEvent.Note(text));
  }
}
