package org.asaman.formats.problem;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Converts a [Message] to text and back, for caches.
///
/// Each part of a message is one line: a tag and its fields, encoded by [StringListCodec]. This
/// avoids loading a JSON library in a run that has nothing else to do.
public final class MessageCodec {
  private MessageCodec() {}

  public static String encode(Message message) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("summary", message.summary()));
    message.causes().forEach(cause -> lines.add(List.of("cause", cause)));
    message.output().forEach(line -> lines.add(List.of("output", line)));
    message.details().forEach(line -> lines.add(List.of("detail", line)));
    message.hints().forEach(hint -> lines.add(toFields(hint)));
    return lines.stream().map(StringListCodec::encode).collect(Collectors.joining("\n"));
  }

  /// Returns empty if a line has an unknown tag or too few fields.
  public static Optional<Message> decode(String text) {
    String summary = "";
    List<String> causes = new ArrayList<>();
    List<String> output = new ArrayList<>();
    List<String> details = new ArrayList<>();
    List<Hint> hints = new ArrayList<>();
    for (String line : text.lines().toList()) {
      List<String> fields = StringListCodec.decode(line);
      if (fields.size() < 2) {
        return Optional.empty();
      }
      String value = fields.get(1);
      switch (fields.getFirst()) {
        case "summary" -> summary = value;
        case "cause" -> causes.add(value);
        case "output" -> output.add(value);
        case "detail" -> details.add(value);
        case String tag when tag.equals("advice") && fields.size() == 3 ->
            hints.add(new Hint.Advice(value, fields.get(2)));
        case String tag when tag.equals("command") && fields.size() == 4 ->
            hints.add(
                new Hint.Command(
                    value,
                    StringListCodec.decode(fields.get(2)),
                    StringListCodec.decode(fields.get(3))));
        case String tag when tag.equals("snippet") && fields.size() == 3 ->
            hints.add(Hint.snippet(value, StringListCodec.decode(fields.get(2))));
        default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(new Message(summary, causes, output, details, hints));
  }

  private static List<String> toFields(Hint hint) {
    return switch (hint) {
      case Hint.Advice(String text, String textForSync) -> List.of("advice", text, textForSync);
      case Hint.Command(String text, List<String> arguments, List<String> argumentsForSync) ->
          List.of(
              "command",
              text,
              StringListCodec.encode(arguments),
              StringListCodec.encode(argumentsForSync));
      case Hint.Snippet(String text, List<String> lines) ->
          List.of("snippet", text, StringListCodec.encode(lines));
    };
  }
}
