package org.asaman.formats.toml;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.tomlj.Toml;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;
import org.tomlj.TomlVersion;
import org.tomlj.internal.TomlParser;
import org.tomlj.internal.antlr.v4.runtime.BailErrorStrategy;
import org.tomlj.internal.antlr.v4.runtime.CommonTokenStream;
import org.tomlj.internal.antlr.v4.runtime.RecognitionException;
import org.tomlj.internal.antlr.v4.runtime.Token;
import org.tomlj.internal.antlr.v4.runtime.misc.Interval;
import org.tomlj.internal.antlr.v4.runtime.misc.ParseCancellationException;

/// Parses TOML text with tomlj, and keeps a crafted text from stalling that library.
///
/// Do not reword the errors. Older entries in `asaman-accepted.toml` contain the hash of such
/// messages about an sdist's `pyproject.toml`.
final class TomlTextParser {
  private static final Pattern LINE_NUMBER_PATTERN =
      Pattern.compile("(?<= at line )\\d{1,9}(?=, column )");

  /// The tomlj parser recovers very slowly from syntax errors. Documents with at least this many
  /// characters are therefore pre-scanned, and cut off shortly after the first error.
  private static final int MIN_LENGTH_TO_TRUNCATE = 8000;

  /// Limits the lines that may start a key or a table. tomlj keeps a stack trace for each error,
  /// such as a duplicate key, so too many lines could exhaust memory. A real lock file of the
  /// largest allowed size stays far below this limit.
  private static final int MAX_STATEMENT_LINES = 200_000;

  private TomlTextParser() {}

  /// Parses `text` and returns its root table. Errors report `file` as their location.
  static TomlNode parse(String file, String text, Hint... hints) {
    TomlCommentCollapser collapser = TomlCommentCollapser.forReading(text);
    if (hasTooManyStatements(collapser.text())) {
      throw new AsamanException(
          new Problem.InvalidInput(
              file,
              1,
              1,
              "the file has more than " + MAX_STATEMENT_LINES + " lines with keys or tables",
              hints));
    }
    TomlParseResult result;
    try {
      result = Toml.parse(truncateAfterSyntaxError(collapser.text()), TomlVersion.V1_1_0);
    } catch (RuntimeException e) {
      // tomlj 2.2 crashes on `[{ a = 1,]` followed by another table.
      String cause = "a bracket or brace is not closed";
      throw AsamanException.badFile(
          file,
          Message.of("the file is not valid TOML", hints)
              .withCause(cause)
              .withHints(Hint.onlyIf(hints.length == 0, "add the missing `]` or `}`")),
          Message.of("is not TOML", hints).withCause(cause));
    }
    if (result.hasErrors()) {
      TomlParseError error = result.errors().getFirst();
      int line = collapser.originalLine(error.position().line());
      String message =
          restoreLineNumbers(String.valueOf(error.getMessage()).replaceAll("\\s+", " "), collapser);
      if (text.lines().skip(line - 1L).limit(1).anyMatch(first -> first.startsWith("<<<<<<<"))) {
        message = "the file has a merge conflict";
        hints =
            hints.length > 0
                ? hints
                : new Hint[] {Hint.of("resolve the conflict that starts at this line")};
      }
      throw new AsamanException(
          new Problem.InvalidInput(file, line, error.position().column(), message, hints));
    }
    return TomlNode.ofDocument(result, collapser::originalLine);
  }

  private static boolean hasTooManyStatements(String text) {
    return statementLines(text).count() > MAX_STATEMENT_LINES;
  }

  /// Returns the lines that may start a key or a table.
  private static Stream<String> statementLines(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("{") && !line.startsWith("#"));
  }

  /// Truncates the text shortly after its first syntax error, if any. Otherwise the TOML parser
  /// would try to recover from the error, which takes quadratic time.
  private static String truncateAfterSyntaxError(String text) {
    return findSyntaxErrorInLongText(text)
        .map(token -> token.getInputStream().getText(Interval.of(0, token.getStopIndex() + 1000)))
        .orElse(text);
  }

  /// Returns the token at the first syntax error, if any. Short texts are not checked, because
  /// tomlj recovers from their errors fast enough.
  private static Optional<Token> findSyntaxErrorInLongText(String text) {
    return text.length() < MIN_LENGTH_TO_TRUNCATE ? Optional.empty() : findSyntaxError(text);
  }

  private static Optional<Token> findSyntaxError(String text) {
    TomlParser parser = new TomlParser(new CommonTokenStream(TomlCommentCollapser.newLexer(text)));
    parser.removeErrorListeners();
    parser.setErrorHandler(new BailErrorStrategy());
    try {
      parser.toml();
      return Optional.empty();
    } catch (ParseCancellationException e) {
      return Optional.of(
          ((RecognitionException) Objects.requireNonNull(e.getCause())).getOffendingToken());
    }
  }

  private static String restoreLineNumbers(String message, TomlCommentCollapser collapser) {
    return LINE_NUMBER_PATTERN
        .matcher(message)
        .replaceAll(
            line -> Integer.toString(collapser.originalLine(Integer.parseInt(line.group()))));
  }

  /// Implements [TomlTableReader#parseLeniently].
  static TomlNode parseLeniently(String text) {
    TomlCommentCollapser collapser = TomlCommentCollapser.forReading(text);
    if (hasTooManyStatements(collapser.text())) {
      return TomlNode.EMPTY_DOCUMENT;
    }
    try {
      if (findSyntaxErrorInLongText(collapser.text()).isPresent()) {
        String validLines =
            statementLines(collapser.text())
                .filter(line -> findSyntaxError(line).isEmpty())
                .collect(Collectors.joining("\n"));
        collapser = TomlCommentCollapser.forReading(validLines);
      }
      TomlTable table = Toml.parse(collapser.text(), TomlVersion.V1_1_0);
      return TomlNode.ofDocument(table, collapser::originalLine);
    } catch (RuntimeException _) {
      return TomlNode.EMPTY_DOCUMENT;
    }
  }
}
