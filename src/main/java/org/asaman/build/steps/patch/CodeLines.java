package org.asaman.build.steps.patch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Reduces a file to its code, so that comments and formatting do not affect a comparison.
final class CodeLines {
  /// Matches a C-style comment or a string literal. A literal is captured as group 1, so replacing
  /// each match with `$1` removes only the comments.
  private static final String COMMENT_REGEX =
      "(?m)(\"(?:[^\"\\\\\\n]++|\\\\.)*+\"?|'(?:[^'\\\\\\n]++|\\\\.)*+'?)|(?<![^\\s;{}])(?://.*+|/\\*(?s:.*?)(?:\\*/|\\z))";

  private static final Pattern C_COMMENT_PATTERN = Pattern.compile(COMMENT_REGEX);
  private static final Pattern ANY_COMMENT_PATTERN =
      Pattern.compile(COMMENT_REGEX + "|(?<!\\S)# .*+");
  private static final Pattern TOKEN_PATTERN = Pattern.compile("\\w+|[^\\w\\s]");

  private CodeLines() {}

  /// Returns the lines of code. For Python, these are the statements, indented by one space for
  /// each enclosing block, and without docstrings.
  static List<String> of(String path, String text) {
    if (AuxiliaryFiles.isPython(path) || AuxiliaryFiles.isCython(path)) {
      return ExceptionTranslator.tryParse(() -> readStatements(text))
          .orElseGet(() -> text.lines().toList());
    }
    Pattern comments = AuxiliaryFiles.isCompiled(path) ? C_COMMENT_PATTERN : ANY_COMMENT_PATTERN;
    return strippedLines(comments.matcher(text).replaceAll("$1"));
  }

  static List<String> strippedLines(String text) {
    return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }

  private static List<String> readStatements(String text) {
    List<String> statements = new ArrayList<>();
    List<PythonToken> tokens = new ArrayList<>();
    int depth = 0;
    for (PythonToken token : PythonTokenizer.tokenize(text)) {
      switch (token.kind()) {
        case INDENT -> depth++;
        case DEDENT -> depth--;
        case NEWLINE -> {
          if (tokens.stream().anyMatch(part -> part.kind() != PythonToken.Kind.STRING)) {
            statements.add(
                " ".repeat(depth)
                    + tokens.stream().map(PythonToken::text).collect(Collectors.joining(" ")));
          }
          tokens.clear();
        }
        default -> tokens.add(token);
      }
    }
    return statements;
  }

  static Stream<String> tokenize(String code) {
    return TOKEN_PATTERN.matcher(code).results().map(MatchResult::group);
  }

  /// Returns all pairs of adjacent items. The list is padded with an empty string at both ends, so
  /// `[a, b]` gives `["", a]`, `[a, b]` and `[b, ""]`.
  static Set<List<String>> adjacentPairs(List<String> items) {
    Set<List<String>> pairs = new HashSet<>();
    String previous = "";
    for (String item : items) {
      pairs.add(List.of(previous, item));
      previous = item;
    }
    pairs.add(List.of(previous, ""));
    return pairs;
  }
}
