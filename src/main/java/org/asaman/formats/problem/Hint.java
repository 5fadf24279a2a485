package org.asaman.formats.problem;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One thing that the user can do about a [Message]. Each hint gets its own `hint:` line.
public sealed interface Hint {

  /// Returns the advice, in lower case and without final punctuation.
  String text();

  /// Advice in words, such as "save the file as UTF-8".
  ///
  /// @param textForSync the text for a project that uses `asaman sync`; empty to omit the hint
  ///   there. See [SyncedProjectHints].
  record Advice(String text, String textForSync) implements Hint {}

  /// Advice with a command that runs as printed.
  ///
  /// @param arguments the program and its arguments, without shell quotes
  /// @param argumentsForSync the command for a project that uses `asaman sync`
  record Command(String text, List<String> arguments, List<String> argumentsForSync)
      implements Hint {
    public Command {
      arguments = List.copyOf(arguments);
      argumentsForSync = List.copyOf(argumentsForSync);
    }
  }

  /// Advice with lines to paste into a file, usually TOML settings.
  record Snippet(String text, List<String> lines) implements Hint {
    public Snippet {
      lines = List.copyOf(lines);
    }
  }

  static Hint of(String text) {
    return new Advice(text, text);
  }

  /// Returns one hint or none, as the argument for a `Hint...` parameter.
  static Hint[] onlyIf(boolean condition, String text) {
    return condition ? new Hint[] {of(text)} : new Hint[0];
  }

  /// Suggests a command, as in `command("to update the lock, run", "asaman", "lock", path)`.
  static Hint command(String text, String program, Object... arguments) {
    return command(
        text,
        Stream.concat(Stream.of(program), Stream.of(arguments).map(Object::toString)).toList());
  }

  static Hint command(String text, List<String> arguments) {
    return new Command(text, arguments, arguments);
  }

  static Hint snippet(String text, List<String> lines) {
    return new Snippet(text, lines);
  }

  /// Joins hints with semicolons.
  static String join(List<Hint> hints) {
    return hints.stream().map(Hint::oneLine).collect(Collectors.joining("; "));
  }

  /// Returns the hint as one line, for outputs without `hint:` lines, such as a JSON field.
  default String oneLine() {
    return switch (this) {
      case Advice(String text, _) -> text;
      case Command(String text, List<String> arguments, _) ->
          text + " `" + String.join(" ", ShellQuoter.quoteCommand(arguments)) + "`";
      case Snippet(String text, List<String> lines) -> text + ": " + String.join(" ", lines);
    };
  }
}
