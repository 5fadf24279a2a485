package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.UrlVariables;

/// A line of a requirements file, with continuation lines joined and comments removed.
///
/// @param number the 1-based number of the first physical line
/// @param rawText the line with `${VARIABLE}` references unexpanded
/// @param expandedText the line with environment variables expanded; may contain secrets
record LogicalRequirementsLine(int number, String rawText, String expandedText) {
  private static final Pattern COMMENT_PATTERN =
      Pattern.compile(
          "(?:^|(?<!S)S++)#.*$".replace("S", "[" + PythonStringMethods.WHITESPACE_CHARS + "]"),
          Pattern.DOTALL);
  private static final Pattern VARIABLE_PATTERN = Pattern.compile("\\$\\{([A-Z0-9_]+)}");

  /// Splits a file into logical lines, skipping blank lines and comments.
  static List<LogicalRequirementsLine> parseAll(String content, Map<String, String> environment) {
    List<LogicalRequirementsLine> lines = new ArrayList<>();
    StringBuilder joinedLine = new StringBuilder();
    int number = 0;
    int startLine = 1;
    for (String line : PythonStringMethods.splitLines(content)) {
      number++;
      boolean isComment = PythonStringMethods.strip(line).startsWith("#");
      if (line.endsWith("\\") && !isComment) {
        joinedLine.append(PythonStringMethods.strip(line, c -> c == '\\'));
        continue;
      }
      // A comment line may be appended to a previous line that ended in a backslash. Insert a
      // space, because `#` starts a comment only after whitespace.
      joinedLine.append(isComment ? " " : "").append(line);
      addUnlessEmpty(lines, startLine, joinedLine.toString(), environment);
      joinedLine.setLength(0);
      startLine = number + 1;
    }
    addUnlessEmpty(lines, startLine, joinedLine.toString(), environment);
    return lines;
  }

  private static void addUnlessEmpty(
      List<LogicalRequirementsLine> lines,
      int number,
      String joinedLine,
      Map<String, String> environment) {
    String rawText =
        PythonStringMethods.strip(
            joinedLine.contains("#")
                ? COMMENT_PATTERN.matcher(joinedLine).replaceFirst("")
                : joinedLine);
    if (!rawText.isEmpty()) {
      String expandedText = rawText;
      if (rawText.contains("${")) {
        UnaryOperator<String> expander =
            text ->
                VARIABLE_PATTERN
                    .matcher(text)
                    .replaceAll(variable -> expandVariable(variable, environment));
        UrlVariables.remember(rawText, expander);
        expandedText = expander.apply(rawText);
      }
      lines.add(new LogicalRequirementsLine(number, rawText, expandedText));
    }
  }

  /// Returns the replacement for a `${VARIABLE}` reference. An unset or empty variable stays
  /// unexpanded.
  private static String expandVariable(MatchResult variable, Map<String, String> environment) {
    String value =
        SecretEnvironmentVariableFilter.getUnlessSecret(environment, variable.group(1)).orElse("");
    return Matcher.quoteReplacement(value.isEmpty() ? variable.group() : value);
  }
}
