package org.asaman.engine.host.cache;

import java.util.Optional;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.MessageCodec;

/// Prefixes the text from [MessageCodec] with the kind of event, so that [LastRunCache] can replay
/// notes and warnings.
final class MessageEventCodec {
  private MessageEventCodec() {}

  /// Returns empty if the event is neither a note nor a warning.
  static Optional<String> encode(ProgressEvent event) {
    return switch (event) {
      case ProgressEvent.Note(Message message) ->
          Optional.of("note " + MessageCodec.encode(message));
      case ProgressEvent.Warning(Message message) ->
          Optional.of("warning " + MessageCodec.encode(message));
      case ProgressEvent.VerboseMessage(ProgressEvent message) ->
          encode(message).map("verbose "::concat);
      default -> Optional.empty();
    };
  }

  /// Returns empty if the text has an unknown tag.
  static Optional<ProgressEvent> decode(String text) {
    int bodyStart = text.indexOf(' ') + 1;
    String body = text.substring(bodyStart);
    return switch (text.substring(0, bodyStart)) {
      case "note " -> MessageCodec.decode(body).map(ProgressEvent.Note::new);
      case "warning " -> MessageCodec.decode(body).map(ProgressEvent.Warning::new);
      case "verbose " -> decode(body).map(ProgressEvent.VerboseMessage::new);
      default -> Optional.empty();
    };
  }
}
