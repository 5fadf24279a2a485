package org.asaman.report;

import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;

/// Writes Markdown. Untrusted text is always formatted as code, so that it cannot inject links,
/// mentions or HTML.
final class MarkdownBuilder {
  /// Once a report has this many characters, the rest is left out. This keeps the report well below
  /// GitHub's limit of 1 MiB for a job summary.
  private static final int SOFT_LIMIT_CHARS = 100_000;

  private static final Pattern BACKTICKS = Pattern.compile("`+");

  /// Matches a command in backticks (group 1) or a word (group 2), and any punctuation after it.
  private static final Pattern TOKEN_PATTERN =
      Pattern.compile("(?:`([^`]++)`|(\\S+?))([,.:;]?)(?= |$)");

  private static final Pattern PLAIN_WORD_PATTERN = Pattern.compile("[A-Za-z]+(['-][a-z]+)*");

  private final StringBuilder output = new StringBuilder();

  boolean isFull() {
    return output.length() >= SOFT_LIMIT_CHARS;
  }

  void appendLine(String markdown) {
    output.append(markdown).append('\n');
  }

  void appendParagraph(String markdown) {
    output.append(markdown).append("\n\n");
  }

  void appendCodeParagraph(String untrustedText) {
    appendParagraph(formatCodeSpan(untrustedText));
  }

  /// Appends a hint as a sentence, followed by the command or code block that the hint suggests.
  void appendHint(Hint hint) {
    String sentence =
        "Hint: "
            + TOKEN_PATTERN
                .matcher(sanitizeLine(hint.text()))
                .replaceAll(token -> Matcher.quoteReplacement(formatToken(token)));
    switch (hint) {
      case Hint.Advice _ -> appendParagraph(sentence + ".");
      case Hint.Command command -> {
        String line = String.join(" ", ShellQuoter.quoteCommand(command.arguments()));
        appendParagraph(sentence + " " + formatCodeSpan(line) + ".");
      }
      case Hint.Snippet snippet -> {
        appendParagraph(sentence + ":");
        appendCodeBlock("text", snippet.lines());
      }
    }
  }

  /// Formats one token of a hint as inline code, unless it is an ordinary word of letters. A hint
  /// may quote untrusted text, which must not be rendered as Markdown.
  private static String formatToken(MatchResult token) {
    String word = token.group(2);
    return word != null && PLAIN_WORD_PATTERN.matcher(word).matches()
        ? token.group()
        : formatCodeSpan(Objects.requireNonNullElse(word, token.group(1))) + token.group(3);
  }

  void appendCodeBlock(String language, List<String> lines) {
    StringBuilder body = new StringBuilder();
    int shownCount = 0;
    while (shownCount < lines.size() && body.length() < SOFT_LIMIT_CHARS / 2) {
      body.append(sanitizeLine(lines.get(shownCount++))).append('\n');
    }
    if (shownCount > 0) {
      String fence = createFence(body.toString(), 3);
      appendParagraph(fence + language + "\n" + body + fence);
    }
    if (shownCount < lines.size()) {
      appendParagraph(
          "And " + (lines.size() - shownCount) + " more lines; the text report has them.");
    }
  }

  static String formatCodeSpan(String untrustedText) {
    String body = sanitizeLine(untrustedText);
    String fence = createFence(body, 1);
    return fence + " " + body + " " + fence;
  }

  /// Truncates and escapes an untrusted line for use in a Markdown code block.
  private static String sanitizeLine(String line) {
    // Break up long runs of backticks. The enclosing fence must be longer than any run, and
    // renderers limit the length of a fence.
    return DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(line, 2000))
        .replace("`".repeat(16), "`".repeat(15) + "\\u0060");
  }

  private static String createFence(String body, int minBackticks) {
    IntStream runLengths = BACKTICKS.matcher(body).results().mapToInt(run -> run.group().length());
    return "`".repeat(Math.max(minBackticks, runLengths.max().orElse(0) + 1));
  }

  @Override
  public String toString() {
    return output.toString();
  }
}
