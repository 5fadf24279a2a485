package org.asaman.formats.problem;

import java.util.List;

/// Hints for a project whose wheels and build lock are written by `asaman sync`.
public final class SyncedProjectHints {
  public static final Hint THEN_SYNC = Hint.command("then run", "asaman", "sync");

  private static final List<List<String>> COMMANDS_THAT_SYNC_REPLACES =
      List.of(List.of("asaman", "build"), List.of("asaman", "lock"));

  private SyncedProjectHints() {}

  /// Suggests `asaman sync` or `asaman lock`, for code that cannot know which one the project uses.
  public static Hint syncOrLock(String text, String... arguments) {
    String suffix = (arguments.length == 0 ? "" : " " + String.join(" ", arguments)) + "`";
    String textForSync = text + " `asaman sync" + suffix;
    return new Hint.Advice(textForSync + " or `asaman lock" + suffix, textForSync);
  }

  /// Returns advice that [#adapt] removes.
  public static Hint unlessSynced(String text) {
    return new Hint.Advice(text, "");
  }

  /// Removes the advice that is meant for projects without `asaman sync`.
  public static Message adapt(Message message) {
    List<Hint> hints =
        message.hints().stream()
            .map(hint -> hint instanceof Hint.Advice advice ? Hint.of(advice.textForSync()) : hint)
            .filter(hint -> !hint.text().isEmpty() && !isReplacedBySync(hint))
            .toList();
    return hints.isEmpty() && !message.hints().isEmpty()
        ? message
            .withoutHints()
            .withHints(Hint.command("check what changed, then run", "asaman", "sync"))
        : message.withoutHints().withHints(hints);
  }

  private static boolean isReplacedBySync(Hint hint) {
    return hint instanceof Hint.Command(_, List<String> arguments)
        && COMMANDS_THAT_SYNC_REPLACES.contains(arguments.stream().limit(2).toList());
  }
}
