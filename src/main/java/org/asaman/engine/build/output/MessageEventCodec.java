package org.asaman.engine.build.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Converts notes and warnings to text and back, so that [LastRunCache] can replay them.
///
/// Each part of a message is one line: a tag, followed by URL-encoded fields. This avoids loading a
/// JSON library in a run that has nothing else to do.
final class MessageEventCodec {
  private static final String VERBOSE_PREFIX = "verbose ";

  private MessageEventCodec() {}

  /// Returns empty if the event is neither a note nor a warning.
  static Optional<String> encode(ProgressEvent event) {
    return switch (event) {
      case ProgressEvent.Note(Message message) -> Optional.of(encodeMessage("note", message));
      case ProgressEvent.Warning(Message message) -> Optional.of(encodeMessage("warning", message));
      case ProgressEvent.VerboseMessage(ProgressEvent message) ->
          encode(message).map(VERBOSE_PREFIX::concat);
      default -> Optional.empty();
    };
  }

  /// Returns empty if the text has an unknown tag.
  static Optional<ProgressEvent> decode(String text) {
    if (text.startsWith(VERBOSE_PREFIX)) {
      return decode(text.substring(VERBOSE_PREFIX.length())).map(ProgressEvent.VerboseMessage::new);
    }
    Message message = Message.of("");
    for (String line : text.lines().toList()) {
      List<String> fields =
          Stream.of(line.split(" ", -1)).map(field -> URLDecoder.decode(field, UTF_8)).toList();
      if (fields.size() < 2) {
        return Optional.empty();
      }
      String value = fields.get(1);
      List<String> items = fields.subList(2, fields.size());
      switch (fields.getFirst()) {
        case "note", "warning" -> message = message.withSummary(value);
        case "cause" -> message = message.withCause(value);
        case "output" -> message = message.withOutput(List.of(value));
        case "detail" -> message = message.withDetail(value);
        case "advice" -> message = message.withHints(new Hint.Advice(value, fields.getLast()));
        case "command" -> message = message.withHints(Hint.command(value, items));
        case "snippet" -> message = message.withHints(Hint.snippet(value, items));
        default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(
        text.startsWith("warning")
            ? new ProgressEvent.Warning(message)
            : new ProgressEvent.Note(message));
  }

  private static String encodeMessage(String tag, Message message) {
    List<String> lines = new ArrayList<>();
    lines.add(encodeLine(tag, message.summary(), List.of()));
    message.causes().forEach(cause -> lines.add(encodeLine("cause", cause, List.of())));
    message.output().forEach(line -> lines.add(encodeLine("output", line, List.of())));
    message.details().forEach(line -> lines.add(encodeLine("detail", line, List.of())));
    message.hints().forEach(hint -> lines.add(encodeHint(hint)));
    return String.join("\n", lines);
  }

  private static String encodeHint(Hint hint) {
    return switch (hint) {
      case Hint.Advice(String text, String textForSync) ->
          encodeLine("advice", text, text.equals(textForSync) ? List.of() : List.of(textForSync));
      case Hint.Command(String text, List<String> arguments, _) ->
          encodeLine("command", text, arguments);
      case Hint.Snippet(String text, List<String> lines) -> encodeLine("snippet", text, lines);
    };
  }

  private static String encodeLine(String tag, String value, List<String> items) {
    return Stream.concat(Stream.of(tag, value), items.stream())
        .map(field -> URLEncoder.encode(field, UTF_8))
        .collect(Collectors.joining(" "));
  }
}
