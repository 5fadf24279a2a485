package org.asaman.formats.toml;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.tomlj.internal.TomlLexer;
import org.tomlj.internal.antlr.v4.runtime.CharStreams;
import org.tomlj.internal.antlr.v4.runtime.Token;

/// A TOML text in which one short comment stands for each long run of comments and blank lines.
///
/// tomlj 2.2 needs cubic time for such a run. Its own lexer says which lines are inside a string,
/// so no value changes. The text also loses its byte order mark, which uv accepts and tomlj
/// rejects.
final class TomlCommentCollapser {
  /// The line before a run and its first lines stay, this many in all. Its last line stays too.
  private static final int KEPT = 4;

  private static final Pattern COMMENT_OR_BLANK =
      Pattern.compile("[ \t]*+(#[^\\x00-\\x08\\x0a-\\x1f\\x7f\\p{Cs}]*+)?\r?");

  /// The number is random, so that no file can hold a placeholder of its own.
  private static final String PREFIX = "# " + ThreadLocalRandom.current().nextLong() + ":";

  private static final Pattern PLACEHOLDER = Pattern.compile(PREFIX + "(\\d+)");

  private final List<String> originals = new ArrayList<>();

  /// How many lines are missing above each line that follows a placeholder.
  private final NavigableMap<Integer, Integer> missing = new TreeMap<>(Map.of(0, 0));

  private final String byteOrderMark;
  private final String text;

  private TomlCommentCollapser(String content, boolean everyComment) {
    byteOrderMark = content.startsWith("\uFEFF") ? "\uFEFF" : "";
    String original = content.substring(byteOrderMark.length());
    List<String> lines = new ArrayList<>(List.of(original.split("\n", -1)));
    if (everyComment) {
      hideComments(original, lines);
    }
    text = String.join("\n", fold(lines, lexer(original)));
  }

  static TomlCommentCollapser forReading(String text) {
    return new TomlCommentCollapser(text, /* everyComment= */ false);
  }

  /// Also replaces every other comment, because tomlj changes the spacing of those that it moves.
  static TomlCommentCollapser forEditing(String text) {
    return new TomlCommentCollapser(text, /* everyComment= */ true);
  }

  String text() {
    return text;
  }

  /// Returns the byte order mark that the original starts with, or an empty string.
  String byteOrderMark() {
    return byteOrderMark;
  }

  /// The number that a line of the folded text has in the original.
  int originalLine(int line) {
    return line + missing.floorEntry(line).getValue();
  }

  /// The comments of a folded text, without the `# ` at their start.
  static List<String> placeholders(String text) {
    return PLACEHOLDER.matcher(text).results().map(found -> found.group().substring(2)).toList();
  }

  /// Puts back what the placeholders in a text stand for.
  String unfold(String folded) {
    return PLACEHOLDER.matcher(folded).replaceAll(this::original);
  }

  private String original(MatchResult placeholder) {
    return Matcher.quoteReplacement(unfold(originals.get(Integer.parseInt(placeholder.group(1)))));
  }

  private void hideComments(String original, List<String> lines) {
    for (Token token : lexer(original).getAllTokens()) {
      if (token.getType() == TomlLexer.Comment) {
        String line = lines.get(token.getLine() - 1);
        int start = line.offsetByCodePoints(0, token.getCharPositionInLine());
        lines.set(token.getLine() - 1, line.substring(0, start) + hide(line.substring(start)));
      }
    }
  }

  private List<String> fold(List<String> lines, TomlLexer lexer) {
    List<String> kept = new ArrayList<>();
    int start = 0;
    while (start < lines.size()) {
      int end = start + 1;
      while (end < lines.size()
          && COMMENT_OR_BLANK.matcher(lines.get(end)).matches()
          && (end - start < KEPT || !startsInString(lexer, end + 1))) {
        end++;
      }
      if (end - start > KEPT + 2) {
        kept.addAll(lines.subList(start, start + KEPT));
        kept.add(hide(String.join("\n", lines.subList(start + KEPT, end - 1))));
        start = end - 1;
        missing.put(kept.size() + 1, start - kept.size());
      }
      kept.addAll(lines.subList(start, end));
      start = end;
    }
    return kept;
  }

  private String hide(String original) {
    String lineEnd = original.endsWith("\r") ? "\r" : "";
    originals.add(original.substring(0, original.length() - lineEnd.length()));
    return PREFIX + (originals.size() - 1) + lineEnd;
  }

  private static boolean startsInString(TomlLexer lexer, int line) {
    int mode = modeAt(lexer, line);
    return mode == TomlLexer.MLBasicStringMode || mode == TomlLexer.MLLiteralStringMode;
  }

  /// What the start of a line is inside of. The lexer only moves forward, so ask in order.
  static int modeAt(TomlLexer lexer, int line) {
    while (lexer.getLine() < line && !lexer._hitEOF) {
      lexer.nextToken();
    }
    return lexer._mode;
  }

  static TomlLexer lexer(String text) {
    return new TomlLexer(CharStreams.fromString(text));
  }
}
