package org.asaman.formats.problem;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Hints for a project whose wheels and build lock are written by `asaman sync`.
public final class SyncedProjectHints {
  public static final Hint THEN_SYNC = Hint.command("then run", "asaman", "sync");

  private static final List<List<String>> COMMANDS_THAT_SYNC_REPLACES =
      List.of(List.of("asaman", "build"), List.of("asaman", "lock"));

  private SyncedProjectHints() {}

  /// Suggests `asaman lock`, which [#adapt] turns into `asaman sync`.
  public static Hint syncOrLock(String text, String... arguments) {
    String suffix = (arguments.length == 0 ? "" : " " + String.join(" ", arguments)) + "`";
    return new Hint.Advice(text + " `asaman lock" + suffix, text + " `asaman sync" + suffix);
  }

  /// Like [#syncOrLock], but prints the command on its own line, ending with the input file.
  static Hint syncOrLockCommand(String text, List<String> options, String inputFile) {
    List<String> arguments = Stream.concat(options.stream(), Stream.of(inputFile)).toList();
    return new Hint.Command(text, relockCommand(false, arguments), relockCommand(true, arguments));
  }

  /// Suggests `asaman sync` or `asaman lock`, for callers that know if the project is synced.
  public static Hint relock(String text, boolean isSynced, List<String> arguments) {
    return Hint.command(text, relockCommand(isSynced, arguments));
  }

  private static List<String> relockCommand(boolean isSynced, List<String> arguments) {
    return Stream.concat(Stream.of("asaman", isSynced ? "sync" : "lock"), arguments.stream())
        .toList();
  }

  /// Returns advice that [#adapt] removes.
  public static Hint unlessSynced(String text) {
    return new Hint.Advice(text, "");
  }

  /// Removes the advice that is meant for projects without `asaman sync`.
  public static Message adapt(Message message) {
    List<Hint> hints = message.hints().stream().flatMap(hint -> adaptHint(hint).stream()).toList();
    return hints.isEmpty() && !message.hints().isEmpty()
        ? message
            .withoutHints()
            .withHints(Hint.command("check what changed, then run", "asaman", "sync"))
        : message.withoutHints().withHints(hints);
  }

  /// Returns the hint's form for a synced project, or empty if it does not apply there.
  public static Optional<Hint> adaptHint(Hint hint) {
    return switch (hint) {
      case Hint.Advice(_, String text) ->
          text.isEmpty() ? Optional.empty() : Optional.of(Hint.of(text));
      case Hint.Command(String text, _, List<String> arguments) ->
          COMMANDS_THAT_SYNC_REPLACES.contains(arguments.stream().limit(2).toList())
              ? Optional.empty()
              : Optional.of(Hint.command(text, arguments));
      case Hint.Snippet _ -> Optional.of(hint);
    };
  }
}
