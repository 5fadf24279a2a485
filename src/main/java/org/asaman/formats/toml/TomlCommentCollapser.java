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

/// Works around tomlj 2.2 taking cubic time to parse a long block of comments or blank lines.
/// Replaces the middle of each such block with a one-line placeholder comment. Multi-line strings
/// are left unchanged.
///
/// Also strips a byte order mark, which uv accepts but tomlj rejects.
final class TomlCommentCollapser {
  /// The lines to keep when shortening a long comment block: the line before the block, plus the
  /// block's first three lines.
  private static final int LEADING_LINES_TO_KEEP = 4;

  private static final Pattern COMMENT_OR_BLANK_PATTERN =
      Pattern.compile("[ \t]*+(#[^\\x00-\\x08\\x0a-\\x1f\\x7f\\p{Cs}]*+)?\r?");

  /// The start of each placeholder comment. It is random, so that an input file cannot forge one.
  private static final String PLACEHOLDER_PREFIX =
      "# " + ThreadLocalRandom.current().nextLong() + ":";

  private static final Pattern PLACEHOLDER_PATTERN = Pattern.compile(PLACEHOLDER_PREFIX + "(\\d+)");

  private final List<String> originals = new ArrayList<>();

  /// Translates line numbers back to the original file. For each shortened comment block, maps the
  /// number of the next line in `text` to the total number of lines removed so far.
  private final NavigableMap<Integer, Integer> lineOffsets = new TreeMap<>(Map.of(0, 0));

  private final String byteOrderMark;
  private final String text;

  private TomlCommentCollapser(String content, boolean replaceAllComments) {
    byteOrderMark = content.startsWith("\uFEFF") ? "\uFEFF" : "";
    String original = content.substring(byteOrderMark.length());
    List<String> lines = new ArrayList<>(List.of(original.split("\n", -1)));
    if (replaceAllComments) {
      replaceComments(original, lines);
    }
    text = String.join("\n", collapse(lines, newLexer(original)));
  }

  static TomlCommentCollapser forReading(String text) {
    return new TomlCommentCollapser(text, /* replaceAllComments= */ false);
  }

  /// Replaces every comment with a placeholder, so that it can be restored unchanged after an edit.
  /// The tomlj library would otherwise change the spacing of comments.
  static TomlCommentCollapser forEditing(String text) {
    return new TomlCommentCollapser(text, /* replaceAllComments= */ true);
  }

  String text() {
    return text;
  }

  /// Returns the byte order mark that was stripped from the input, or an empty string.
  String byteOrderMark() {
    return byteOrderMark;
  }

  /// Converts a line number in the shortened text to the line number in the original file.
  int originalLine(int line) {
    return line + lineOffsets.floorEntry(line).getValue();
  }

  /// Returns the placeholder comments in `text`, without their leading `# `.
  static List<String> findPlaceholders(String text) {
    return PLACEHOLDER_PATTERN
        .matcher(text)
        .results()
        .map(match -> match.group().substring(2))
        .toList();
  }

  /// Replaces each placeholder with its original text.
  String expand(String collapsedText) {
    return PLACEHOLDER_PATTERN.matcher(collapsedText).replaceAll(this::expandPlaceholder);
  }

  private String expandPlaceholder(MatchResult placeholder) {
    return Matcher.quoteReplacement(expand(originals.get(Integer.parseInt(placeholder.group(1)))));
  }

  private void replaceComments(String original, List<String> lines) {
    for (Token token : newLexer(original).getAllTokens()) {
      if (token.getType() == TomlLexer.Comment) {
        String line = lines.get(token.getLine() - 1);
        int start = line.offsetByCodePoints(0, token.getCharPositionInLine());
        lines.set(
            token.getLine() - 1,
            line.substring(0, start) + createPlaceholder(line.substring(start)));
      }
    }
  }

  private List<String> collapse(List<String> lines, TomlLexer lexer) {
    List<String> outputLines = new ArrayList<>();
    int start = 0;
    while (start < lines.size()) {
      int end = start + 1;
      while (end < lines.size()
          && COMMENT_OR_BLANK_PATTERN.matcher(lines.get(end)).matches()
          && (end - start < LEADING_LINES_TO_KEEP || !startsInString(lexer, end + 1))) {
        end++;
      }
      if (end - start > LEADING_LINES_TO_KEEP + 2) {
        outputLines.addAll(lines.subList(start, start + LEADING_LINES_TO_KEEP));
        outputLines.add(
            createPlaceholder(
                String.join("\n", lines.subList(start + LEADING_LINES_TO_KEEP, end - 1))));
        start = end - 1;
        lineOffsets.put(outputLines.size() + 1, start - outputLines.size());
      }
      outputLines.addAll(lines.subList(start, end));
      start = end;
    }
    return outputLines;
  }

  private String createPlaceholder(String original) {
    String lineEnd = original.endsWith("\r") ? "\r" : "";
    originals.add(original.substring(0, original.length() - lineEnd.length()));
    return PLACEHOLDER_PREFIX + (originals.size() - 1) + lineEnd;
  }

  private static boolean startsInString(TomlLexer lexer, int line) {
    int mode = lexerModeAt(lexer, line);
    return mode == TomlLexer.MLBasicStringMode || mode == TomlLexer.MLLiteralStringMode;
  }

  /// Advances the lexer to the given line and returns its mode, such as "inside a multi-line
  /// string". The lexer cannot go back, so pass increasing line numbers.
  static int lexerModeAt(TomlLexer lexer, int line) {
    while (lexer.getLine() < line && !lexer._hitEOF) {
      lexer.nextToken();
    }
    return lexer._mode;
  }

  static TomlLexer newLexer(String text) {
    return new TomlLexer(CharStreams.fromString(text));
  }
}
