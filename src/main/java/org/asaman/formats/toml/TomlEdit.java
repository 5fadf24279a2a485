package org.asaman.formats.toml;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.tomlj.MutableTomlTable;
import org.tomlj.Toml;
import org.tomlj.TomlComment;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlVersion;
import org.tomlj.TomlWriteOptions;

/// Changes the keys of one table, and keeps every other byte of its file.
///
/// @param table the path of the table, which is made if it is missing
/// @param values strings, numbers, booleans, lists of strings, or a [Change]
public record TomlEdit(List<String> table, Map<String, Object> values) {
  /// Python's own parser reads no later version.
  private static final TomlWriteOptions OPTIONS =
      TomlWriteOptions.defaults().withVersion(TomlVersion.V1_0_0);

  /// Adds to what a key has, with a line of comment above it.
  public sealed interface Change {
    String comment();

    record Elements(List<String> added, String comment) implements Change {}

    record Keys(Map<String, String> set, String comment) implements Change {}
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  public String applyTo(Path file, String text) {
    Table parent = Table.parse(file.toString(), text, "correct it");
    for (String key : table) {
      parent = parent.tableOrEmpty(key); // refuses a key that holds something else
    }
    TomlParseResult root = Toml.parse(text, TomlVersion.V1_1_0);
    MutableTomlTable changed = root.getOrCreateTable(table);
    values.forEach((key, value) -> {
      if (value instanceof Change change) {
        apply(change, changed, List.of(key));
      } else {
        changed.set(List.of(key), value);
      }
    });
    return Toml.parse(text, TomlVersion.V1_0_0).hasErrors() ? root.toToml() : root.toToml(OPTIONS);
  }

  private static void apply(Change change, MutableTomlTable table, List<String> key) {
    switch (change) {
      case Change.Elements(List<String> added, _) ->
          added.forEach(table.getOrCreateArray(key)::add);
      case Change.Keys(Map<String, String> set, _) -> {
        if (!table.contains(key)) {
          table.set(key, MutableTomlTable.createInline());
        }
        new TreeMap<>(set)
            .forEach((name, value) -> table.getOrCreateTable(key).set(List.of(name), value));
      }
    }
    List<String> comment = new ArrayList<>();
    Objects.requireNonNull(table.entry(key)).comments().stream()
        .filter(one -> one.placement() == TomlComment.Placement.ABOVE)
        .forEach(one -> comment.addAll(one.lines()));
    comment.add(change.comment());
    table.setCommentAbove(key, comment);
  }

  public static String applyAll(List<TomlEdit> edits, Path file, String text) {
    String changed = text;
    for (TomlEdit edit : edits) {
      changed = edit.applyTo(file, changed);
    }
    return changed;
  }

  /// The table's header, and a line for each change.
  public List<String> lines() {
    return applyTo(Path.of(""), "").lines().toList();
  }
}
