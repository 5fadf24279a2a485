package org.asaman.formats.toml;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
    Map<String, Object> plain = new LinkedHashMap<>(values);
    plain.values().removeIf(Change.class::isInstance);
    String changed =
        edited(
            text,
            root -> {
              MutableTomlTable own = root.getOrCreateTable(table);
              plain.forEach((key, value) -> own.set(List.of(key), value));
            });
    for (Map.Entry<String, Object> entry : values.entrySet()) {
      if (entry.getValue() instanceof Change change) {
        changed =
            apply(
                change, changed, Stream.concat(table.stream(), Stream.of(entry.getKey())).toList());
      }
    }
    return changed;
  }

  private static String edited(String text, Consumer<MutableTomlTable> edit) {
    TomlParseResult root = Toml.parse(text, TomlVersion.V1_1_0);
    edit.accept(root);
    return Toml.parse(text, TomlVersion.V1_0_0).hasErrors() ? root.toToml() : root.toToml(OPTIONS);
  }

  private static String apply(Change change, String text, List<String> key) {
    List<String> place = new ArrayList<>(key);
    String changed =
        edited(
            text,
            root -> {
              switch (change) {
                case Change.Elements(List<String> added, _) ->
                    added.forEach(root.getOrCreateArray(key)::add);
                case Change.Keys(Map<String, String> set, _) -> {
                  SortedMap<String, String> sorted = new TreeMap<>(set);
                  if (root.contains(key)) {
                    place.add(sorted.firstKey());
                  } else {
                    root.set(key, MutableTomlTable.createInline());
                  }
                  sorted.forEach(
                      (name, value) -> root.getOrCreateTable(key).set(List.of(name), value));
                }
              }
            });
    for (; place.size() > 1; place.removeLast()) {
      try {
        return edited(changed, root -> addComment(root, place, change.comment()));
      } catch (IllegalArgumentException _) {
        // An inline table can hold no comment, so it goes above that table.
      }
    }
    return edited(changed, root -> addComment(root, place, change.comment()));
  }

  private static void addComment(MutableTomlTable root, List<String> key, String line) {
    List<String> comment = new ArrayList<>();
    Objects.requireNonNull(root.entry(key)).comments().stream()
        .filter(one -> one.placement() == TomlComment.Placement.ABOVE)
        .forEach(one -> comment.addAll(one.lines()));
    if (!comment.contains(line)) {
      comment.add(line);
    }
    root.setCommentAbove(key, comment);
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
