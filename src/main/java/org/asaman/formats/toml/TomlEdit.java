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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.tomlj.MutableTomlArray;
import org.tomlj.MutableTomlTable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlComment;
import org.tomlj.TomlComment.Placement;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;
import org.tomlj.TomlVersion;
import org.tomlj.TomlWriteOptions;
import org.tomlj.internal.TomlLexer;

/// An edit that sets keys in one TOML table, preserving all comments and the rest of the file byte
/// for byte.
///
/// @param tablePath the key path of the table, which is created if missing
/// @param values the new value of each key: a string, number, boolean, list of strings, [Change] or
///   [Removal]
public record TomlEdit(List<String> tablePath, Map<String, Object> values) {
  private static final Pattern LEADING_COMMA_PATTERN = Pattern.compile("\n[ \t]*,");

  /// An edit that sets a value or adds entries to an array or table, with a comment on the line
  /// above the changed key unless the comment is empty.
  public sealed interface Change {
    String comment();

    record AppendElements(List<String> elements, String comment) implements Change {}

    record SetKeys(Map<String, String> entries, String comment) implements Change {}

    record SetValue(String value, String comment) implements Change {}
  }

  /// An edit that removes the last occurrence of a string from an array. An array or table that is
  /// left empty goes too, unless it has a comment.
  public record Removal(String element) {}

  public boolean isEmpty() {
    return values.isEmpty();
  }

  public String applyTo(Path file, String text) {
    TomlTableReader parent =
        TomlTableReader.parse(file.toString(), text, Hint.of("correct the TOML syntax"));
    for (String key : tablePath) {
      parent = parent.tableOrEmpty(key); // Throws if the value is not a table.
    }
    TomlCommentCollapser collapser = TomlCommentCollapser.forEditing(text);
    String editedText = rewrite(collapser.text(), root -> root.getOrCreateTable(tablePath));
    for (Map.Entry<String, Object> entry : values.entrySet()) {
      editedText = applyValue(entry.getKey(), entry.getValue(), collapser, editedText);
    }
    // Restore CRLF line endings. tomlj fails to detect them if the file's only line breaks are
    // inside a value, such as a multi-line array.
    boolean isCrlf = text.contains("\n") && !text.replace("\r\n", "").contains("\n");
    return collapser.byteOrderMark()
        + collapser.expand(isCrlf ? editedText.replaceAll("\r?\n", "\r\n") : editedText);
  }

  private static String rewrite(String text, Consumer<MutableTomlTable> edit) {
    TomlParseResult root = Toml.parse(text, TomlVersion.V1_1_0);
    edit.accept(root);
    // Python's `tomllib` reads only TOML 1.0, so a valid 1.0 file must remain valid 1.0.
    TomlVersion version =
        Toml.parse(text, TomlVersion.V1_0_0).hasErrors() ? TomlVersion.V1_1_0 : TomlVersion.V1_0_0;
    String editedText;
    try {
      editedText = root.toToml(TomlWriteOptions.defaults().withVersion(version));
    } catch (IllegalArgumentException _) {
      editedText = joinInlineTables(root.toToml());
    }
    if (Toml.parse(editedText, version).hasErrors()) {
      throw new IllegalArgumentException("the edited settings would not be valid TOML");
    }
    return editedText;
  }

  /// Removes the line breaks between the keys of inline tables, which TOML 1.0 forbids. tomlj
  /// inserts them when an array in the table contains a comment.
  private static String joinInlineTables(String text) {
    TomlLexer lexer = TomlCommentCollapser.newLexer(text);
    List<String> lines = new ArrayList<>();
    int lineNumber = 0;
    for (String line : text.split("\n", -1)) {
      lineNumber++;
      if (TomlCommentCollapser.lexerModeAt(lexer, lineNumber) == TomlLexer.InlineTableMode
          && !line.strip().startsWith("#")) {
        lines.add(lines.removeLast().stripTrailing() + " " + line.stripLeading());
      } else {
        lines.add(line);
      }
    }
    return String.join("\n", lines);
  }

  private String applyValue(
      String name, Object value, TomlCommentCollapser collapser, String text) {
    List<String> keyPath = Stream.concat(tablePath.stream(), Stream.of(name)).toList();
    List<String> commentPath = new ArrayList<>(keyPath);
    String editedText =
        rewrite(
            text,
            root -> {
              if (root.isArray(keyPath) && LEADING_COMMA_PATTERN.matcher(text).find()) {
                // Work around a bug in the tomlj library: editing an array can duplicate a comma
                // that starts a line. Reformatting the array first avoids this.
                root.getOrCreateArray(keyPath).reformat(TomlWriteOptions.Keep.NOTATION);
              }
              switch (value) {
                case Change.AppendElements(List<String> elements, _) ->
                    elements.forEach(root.getOrCreateArray(keyPath)::add);
                case Change.SetKeys(Map<String, String> entries, _) -> {
                  SortedMap<String, String> sortedEntries = new TreeMap<>(entries);
                  if (root.contains(keyPath)) {
                    commentPath.add(sortedEntries.firstKey());
                  } else {
                    root.set(keyPath, MutableTomlTable.createInline());
                  }
                  sortedEntries.forEach((entryKey, entryValue) ->
                      root.getOrCreateTable(keyPath).set(List.of(entryKey), entryValue));
                }
                case Change.SetValue(String newValue, _) -> root.set(keyPath, newValue);
                case Removal(String element) -> {
                  MutableTomlArray array = root.getOrCreateArray(keyPath);
                  int index = array.toList().lastIndexOf(element);
                  if (index >= 0) {
                    removeElement(array, index);
                  }
                }
                case List<?> newElements when root.isArray(keyPath) ->
                    replaceElements(root.getOrCreateArray(keyPath), newElements);
                default -> root.set(keyPath, value);
              }
            });
    // Comments inside the old value may have been dropped by the edit. Re-add them above the key.
    Set<String> commentLines = new LinkedHashSet<>(TomlCommentCollapser.findPlaceholders(text));
    TomlCommentCollapser.findPlaceholders(editedText).forEach(commentLines::remove);
    if (value instanceof Change change && !change.comment().isEmpty()) {
      commentLines.add(change.comment());
    }
    if (commentLines.isEmpty()) {
      return value instanceof Removal ? removeIfEmpty(editedText, keyPath) : editedText;
    }
    for (; commentPath.size() > 1; commentPath.removeLast()) {
      try {
        return rewrite(editedText, root -> addComment(root, commentPath, commentLines, collapser));
      } catch (IllegalArgumentException _) {
        // The key is in an inline table, where comments are not allowed. Try to put the comment on
        // the parent key instead.
      }
    }
    return rewrite(editedText, root -> addComment(root, commentPath, commentLines, collapser));
  }

  /// Updates `array` in place to equal `newElements`. Retained elements keep their comments, and
  /// the comments of removed elements stay where they were.
  private static void replaceElements(MutableTomlArray array, List<?> newElements) {
    List<String> unmatchedNames = normalizeAll(newElements);
    for (int i = 0; i < array.size(); ) {
      if (unmatchedNames.remove(normalize(array.get(i)))) {
        i++;
        continue;
      }
      removeElement(array, i);
    }
    for (int i = 0; i < newElements.size(); i++) {
      Object value = newElements.get(i);
      int offset = normalizeAll(array.toList().subList(i, array.size())).indexOf(normalize(value));
      if (i == array.size()) {
        array.add(value);
      } else if (offset != 0) {
        array.insertBefore(i, value);
      } else if (!value.equals(array.get(i))) {
        array.set(i, value);
      }
      if (offset > 0) {
        for (TomlComment comment : array.entry(i + offset + 1).comments()) {
          array.setComment(i, comment);
        }
        array.remove(i + offset + 1);
      }
    }
  }

  /// Removes an element, and leaves its comments in its place.
  private static void removeElement(MutableTomlArray array, int index) {
    List<String> commentLines =
        array.entry(index).comments().stream()
            .flatMap(comment -> comment.lines().stream())
            .toList();
    if (!commentLines.isEmpty()) {
      array.insertCommentBefore(index, commentLines);
    }
    array.remove(index);
  }

  /// Removes an empty array or table, and then each parent that is left empty. Stops where a
  /// comment would be lost.
  private static String removeIfEmpty(String text, List<String> keyPath) {
    Object value = keyPath.isEmpty() ? null : Toml.parse(text, TomlVersion.V1_1_0).get(keyPath);
    if (!((value instanceof TomlArray array && array.isEmpty())
        || (value instanceof TomlTable table && table.isEmpty()))) {
      return text;
    }
    String editedText = rewrite(text, root -> root.remove(keyPath));
    return TomlCommentCollapser.findPlaceholders(editedText)
            .containsAll(TomlCommentCollapser.findPlaceholders(text))
        ? removeIfEmpty(editedText, keyPath.subList(0, keyPath.size() - 1))
        : text;
  }

  private static List<String> normalizeAll(List<?> values) {
    return values.stream()
        .map(TomlEdit::normalize)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /// Normalizes an array element as a package name, so that `Foo_Bar` matches `foo-bar`.
  private static String normalize(Object value) {
    return ProjectName.normalize(value.toString());
  }

  private static void addComment(
      MutableTomlTable root,
      List<String> keyPath,
      Set<String> commentLines,
      TomlCommentCollapser collapser) {
    TomlComment existingComment =
        Objects.requireNonNull(root.entry(keyPath)).comment(Placement.ABOVE);
    List<String> comment =
        new ArrayList<>(existingComment == null ? List.of() : existingComment.lines());
    List<String> existingLines =
        comment.stream().map(line -> collapser.expand("# " + line)).toList();
    commentLines.stream()
        .filter(line -> !existingLines.contains("# " + line))
        .forEach(comment::add);
    root.setCommentAbove(keyPath, comment);
  }

  public static String applyAll(List<TomlEdit> edits, Path file, String text) {
    String editedText = text;
    for (TomlEdit edit : edits) {
      editedText = edit.applyTo(file, editedText);
    }
    return editedText;
  }

  /// Returns the edit as TOML lines for display: the table header, followed by the changed keys.
  public List<String> previewLines() {
    return applyTo(Path.of(""), "").lines().toList();
  }
}
