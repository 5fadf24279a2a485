package org.asaman.engine.service.event;

/// Hears of events, from any thread.
@FunctionalInterface
public interface Listener {
  void on(Event event);

  default void warn(String text) {
    on(new Event.Warning(text));
  }

  default void note(String text) {
    on(new Event.Note(text));
  }
}
