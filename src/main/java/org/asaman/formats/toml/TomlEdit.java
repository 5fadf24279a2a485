package org.asaman.formats.toml;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.tomlj.MutableTomlArray;
import org.tomlj.MutableTomlTable;
import org.tomlj.Toml;
import org.tomlj.TomlComment;
import org.tomlj.TomlComment.Placement;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlVersion;
import org.tomlj.TomlWriteOptions;
import org.tomlj.internal.TomlLexer;

/// Changes the keys of one table, and keeps every comment and every other byte of its file.
///
/// @param table the path of the table, which is made if it is missing
/// @param values strings, numbers, booleans, lists of strings, or a [Change]
public record TomlEdit(List<String> table, Map<String, Object> values) {
  private static final Pattern LEADING_COMMA = Pattern.compile("\n[ \t]*,");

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
    TomlTableReader parent = TomlTableReader.parse(file.toString(), text, "correct it");
    for (String key : table) {
      parent = parent.tableOrEmpty(key); // refuses a key that holds something else
    }
    TomlCommentCollapser source = TomlCommentCollapser.forEditing(text);
    String changed = edited(source.text(), root -> root.getOrCreateTable(table));
    for (Map.Entry<String, Object> entry : values.entrySet()) {
      changed = apply(entry.getKey(), entry.getValue(), source, changed);
    }
    // tomlj does not see the line ends inside a value, which may be the only ones.
    boolean isCrlf = text.contains("\n") && !text.replace("\r\n", "").contains("\n");
    return source.byteOrderMark()
        + source.unfold(isCrlf ? changed.replaceAll("\r?\n", "\r\n") : changed);
  }

  private static String edited(String text, Consumer<MutableTomlTable> edit) {
    TomlParseResult root = Toml.parse(text, TomlVersion.V1_1_0);
    edit.accept(root);
    // Python's own parser reads only TOML 1.0, so a file in that version stays in it.
    TomlVersion version =
        Toml.parse(text, TomlVersion.V1_0_0).hasErrors() ? TomlVersion.V1_1_0 : TomlVersion.V1_0_0;
    String changed;
    try {
      changed = root.toToml(TomlWriteOptions.defaults().withVersion(version));
    } catch (IllegalArgumentException _) {
      changed = joinInlineTables(root.toToml());
    }
    if (Toml.parse(changed, version).hasErrors()) {
      throw new IllegalArgumentException("the changed settings are not TOML");
    }
    return changed;
  }

  /// tomlj gives each key of an inline table a line if a list in it has a comment. TOML 1.0 forbids
  /// those line breaks.
  private static String joinInlineTables(String text) {
    TomlLexer lexer = TomlCommentCollapser.lexer(text);
    List<String> lines = new ArrayList<>();
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      if (TomlCommentCollapser.modeAt(lexer, number) == TomlLexer.InlineTableMode
          && !line.strip().startsWith("#")) {
        lines.add(lines.removeLast().stripTrailing() + " " + line.stripLeading());
      } else {
        lines.add(line);
      }
    }
    return String.join("\n", lines);
  }

  private String apply(String name, Object value, TomlCommentCollapser source, String text) {
    List<String> key = Stream.concat(table.stream(), Stream.of(name)).toList();
    List<String> place = new ArrayList<>(key);
    String changed =
        edited(
            text,
            root -> {
              if (root.isArray(key) && LEADING_COMMA.matcher(text).find()) {
                // tomlj can write a comma twice if it stands at the start of a line.
                root.getOrCreateArray(key).reformat(TomlWriteOptions.Keep.NOTATION);
              }
              switch (value) {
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
                      (inner, string) -> root.getOrCreateTable(key).set(List.of(inner), string));
                }
                case List<?> wanted when root.isArray(key) ->
                    replace(root.getOrCreateArray(key), wanted);
                default -> root.set(key, value);
              }
            });
    // The comments inside a value that is gone move above its key.
    Set<String> lines = new LinkedHashSet<>(TomlCommentCollapser.placeholders(text));
    TomlCommentCollapser.placeholders(changed).forEach(lines::remove);
    if (value instanceof Change change) {
      lines.add(change.comment());
    }
    if (lines.isEmpty()) {
      return changed;
    }
    for (; place.size() > 1; place.removeLast()) {
      try {
        return edited(changed, root -> addComment(root, place, lines, source));
      } catch (IllegalArgumentException _) {
        // An inline table can hold no comment, so it goes above that table.
      }
    }
    return edited(changed, root -> addComment(root, place, lines, source));
  }

  /// An element that stays keeps its comments. Those of a removed element stay in its place.
  private static void replace(MutableTomlArray array, List<?> wanted) {
    List<String> missing = names(wanted);
    for (int i = 0; i < array.size(); ) {
      if (missing.remove(name(array.get(i)))) {
        i++;
        continue;
      }
      List<String> lines =
          array.entry(i).comments().stream().flatMap(comment -> comment.lines().stream()).toList();
      if (!lines.isEmpty()) {
        array.insertCommentBefore(i, lines);
      }
      array.remove(i);
    }
    for (int i = 0; i < wanted.size(); i++) {
      Object value = wanted.get(i);
      int distance = names(array.toList().subList(i, array.size())).indexOf(name(value));
      if (i == array.size()) {
        array.add(value);
      } else if (distance != 0) {
        array.insertBefore(i, value);
      } else if (!value.equals(array.get(i))) {
        array.set(i, value);
      }
      if (distance > 0) {
        for (TomlComment comment : array.entry(i + distance + 1).comments()) {
          array.setComment(i, comment);
        }
        array.remove(i + distance + 1);
      }
    }
  }

  private static List<String> names(List<?> values) {
    return values.stream().map(TomlEdit::name).collect(Collectors.toCollection(ArrayList::new));
  }

  /// Two spellings of a package, a group or an extra are the same element.
  private static String name(Object value) {
    return ProjectName.normalise(value.toString());
  }

  private static void addComment(
      MutableTomlTable root, List<String> key, Set<String> lines, TomlCommentCollapser source) {
    TomlComment above = Objects.requireNonNull(root.entry(key)).comment(Placement.ABOVE);
    List<String> comment = new ArrayList<>(above == null ? List.of() : above.lines());
    List<String> present = comment.stream().map(line -> source.unfold("# " + line)).toList();
    lines.stream().filter(line -> !present.contains("# " + line)).forEach(comment::add);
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
