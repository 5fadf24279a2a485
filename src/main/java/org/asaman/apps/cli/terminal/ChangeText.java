package org.asaman.apps.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.apps.sync.SyncChange;
import org.asaman.apps.sync.SyncPreview;
import org.asaman.engine.lockfile.LockChanges;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;

/// Lists changes as uv does.
public final class ChangeText {
  private static final int MOST_NAMED = 8;

  private ChangeText() {}

  public static Stream<String> of(SyncChange change) {
    return switch (change) {
      case SyncChange.Chosen(Path file, TomlEdit edit) ->
          Stream.concat(Stream.of("wrote to " + file), edit.lines().stream().map("   "::concat));
      case SyncChange.Locked(Path file, LockChanges changes) ->
          Stream.concat(Stream.of("wrote " + file), of(changes).stream());
      case SyncChange.Listed(Path file, Set<Release> changed) ->
          Stream.concat(Stream.of("wrote " + file), of(changed, changed).stream());
      case SyncChange.Removed(Path wheel) -> Stream.of("removed " + wheel);
      case SyncChange.Installed(Path environment, Set<Release> removed, Set<Release> added) ->
          Stream.concat(Stream.of("updated " + environment), of(removed, added).stream());
    };
  }

  public static List<String> of(SyncPreview plan) {
    List<String> lines = new ArrayList<>();
    plan.settings()
        .ifPresent(chosen ->
            list(lines, "would write to " + chosen.settings(), "   ", chosen.edit().lines()));
    list(lines, "would write " + plan.lockFile(), "   ", plan.lock());
    list(lines, "would build", " + ", plan.build());
    list(lines, "would take as published", " + ", plan.fetch());
    list(lines, "would remove", " - ", plan.remove());
    plan.verifiedFile().ifPresent(file -> lines.add("would write " + file));
    lines.add(
        "would keep the wheels of "
            + Wording.count(plan.keep().size(), "package")
            + plan.environment().map(folder -> ", and bring " + folder + " up to date").orElse(""));
    return lines;
  }

  private static void list(List<String> lines, String title, String mark, List<?> items) {
    if (!items.isEmpty()) {
      lines.add(title);
      items.forEach(item -> lines.add(mark + item));
    }
  }

  public static List<String> of(LockChanges changes) {
    return Stream.concat(
            of(changes.removed(), changes.added()).stream(),
            changes.pins().entrySet().stream()
                .map(one -> pin(one.getKey()) + users(one.getValue())))
        .toList();
  }

  /// A release on both sides is replaced, and gets a `~`.
  private static List<String> of(Set<Release> removed, Set<Release> added) {
    return Stream.concat(removed.stream(), added.stream())
        .distinct()
        .sorted(Comparator.comparing(Release::name))
        .map(one -> (!added.contains(one) ? " - " : removed.contains(one) ? " ~ " : " + ") + one)
        .toList();
  }

  private static String pin(LockChanges.Pin pin) {
    return pin.before().isEmpty()
        ? " + " + pin.name() + " " + pin.after()
        : pin.after().isEmpty()
            ? " - " + pin.name() + " " + pin.before()
            : "   " + pin.name() + " " + pin.before() + " -> " + pin.after();
  }

  private static String users(LockChanges.Users users) {
    String names =
        Wording.some(users.names().stream().map(ProjectName::value).toList(), MOST_NAMED);
    if (names.isEmpty()) {
      return users.shared() ? " in all builds" : "";
    }
    return " in " + names + (users.shared() ? " and all other builds" : "");
  }
}
