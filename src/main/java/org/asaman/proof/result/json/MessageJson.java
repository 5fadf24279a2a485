package org.asaman.proof.result.json;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// The JSON representation of a [Message] in the cache.
record MessageJson(
    String summary,
    List<String> causes,
    List<String> output,
    List<String> details,
    List<HintJson> hints) {
  record HintJson(
      String text, List<String> command, List<String> snippet, Optional<String> textForSync) {
    static HintJson of(Hint hint) {
      return new HintJson(
          hint.text(),
          hint instanceof Hint.Command(_, List<String> arguments, _) ? arguments : List.of(),
          hint instanceof Hint.Snippet(_, List<String> lines) ? lines : List.of(),
          hint instanceof Hint.Advice advice
              ? Optional.of(advice.textForSync())
              : Optional.empty());
    }

    Hint toHint() {
      if (!command.isEmpty()) {
        return Hint.command(text, command);
      }
      return snippet.isEmpty()
          ? new Hint.Advice(text, textForSync.orElse(text))
          : Hint.snippet(text, snippet);
    }
  }

  static MessageJson of(Message message) {
    return new MessageJson(
        message.summary(),
        message.causes(),
        message.output(),
        message.details(),
        message.hints().stream().map(HintJson::of).toList());
  }

  Message toMessage() {
    return new Message(
        summary, causes, output, details, hints.stream().map(HintJson::toHint).toList());
  }
}
