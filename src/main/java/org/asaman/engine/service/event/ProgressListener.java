package org.asaman.engine.service.event;

/// Hears of events, from any thread.
@FunctionalInterface
public interface ProgressListener {
  void on(ProgressEvent event);

  default void warn(String text) {
    on(new ProgressEvent.Warning(text));
  }

  default void note(String text) {
    on(new ProgressEvent.Note(text));
  }
}
