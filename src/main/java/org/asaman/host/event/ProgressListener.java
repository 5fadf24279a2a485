package org.asaman.host.event;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;

/// Receives the progress events of a command. Implementations must be thread-safe, because events
/// come from any thread.
@FunctionalInterface
public interface ProgressListener {
  void onEvent(ProgressEvent event);

  default void warn(Message message) {
    onEvent(new ProgressEvent.Warning(message));
  }

  default void warn(String summary, Hint... hints) {
    warn(Message.of(summary, hints));
  }

  default void note(Message message) {
    onEvent(new ProgressEvent.Note(message));
  }

  default void note(String summary, Hint... hints) {
    note(Message.of(summary, hints));
  }

  /// Reports a note that only `--verbose` shows.
  default void verbose(Message message) {
    onEvent(new ProgressEvent.VerboseMessage(new ProgressEvent.Note(message)));
  }

  default void verbose(String summary, Hint... hints) {
    verbose(Message.of(summary, hints));
  }

  default void skippedOffline(OnlineCheck check, String... subjects) {
    onEvent(new ProgressEvent.SkippedOffline(check, List.of(subjects)));
  }

  /// Wraps a listener so that it receives each distinct note and warning only once.
  static ProgressListener withoutRepeats(ProgressListener listener) {
    Set<ProgressEvent> seenMessages = ConcurrentHashMap.newKeySet();
    return event -> {
      if (!(event instanceof ProgressEvent.Note
              || event instanceof ProgressEvent.VerboseMessage
              || event instanceof ProgressEvent.Warning)
          || seenMessages.add(event)) {
        listener.onEvent(event);
      }
    };
  }
}
