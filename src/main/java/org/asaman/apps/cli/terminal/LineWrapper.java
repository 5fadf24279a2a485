package org.asaman.apps.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Breaks long lines between words. With a width of 0, which a file or a pipe has, they stay whole.
final class LineWrapper {
  /// A span in backticks, or a command that a message names, to the end of its clause.
  private static final Pattern EMBEDDED_COMMAND =
      Pattern.compile(
          "[^ `]*+`[^`]{1,500}+`|\\b(asaman|uv|git) [a-z]+ (?:(?![,;] )[^`]){1,500}(?<! )");

  private static final Pattern LABEL = Pattern.compile(" *+([a-z]++:|\\|)");

  private static final Pattern WORD = Pattern.compile(" *+[^ ]++");

  private LineWrapper() {}

  /// Later lines are indented. A command stays on one line if it fits on one, so that it can be
  /// copied.
  static List<String> wrapProse(String line, int width) {
    if (width <= 0 || line.length() <= width) {
      return List.of(line);
    }
    String text = line.stripTrailing();
    String indent = text.replaceFirst("^( *+(\\| )?).*", "$1") + "  ";
    List<String> pieces = new ArrayList<>();
    Matcher wordMatcher = WORD.matcher(text);
    for (int offset = 0; wordMatcher.find(offset); offset += pieces.getLast().length()) {
      Matcher commandMatcher =
          EMBEDDED_COMMAND
              .matcher(text)
              .region(wordMatcher.end() - wordMatcher.group().strip().length(), text.length());
      boolean keepCommandTogether =
          commandMatcher.lookingAt() && indent.length() + commandMatcher.group().length() < width;
      if (keepCommandTogether) {
        boolean _ = wordMatcher.find(commandMatcher.end() - 1); // its last word ends with the comma
      }
      pieces.add(text.substring(offset, wordMatcher.end()));
    }
    // A path that fits on no line stays beside its label.
    if (pieces.size() > 1
        && LABEL.matcher(pieces.getFirst()).matches()
        && indent.length() + pieces.get(1).strip().length() > width) {
      String label = pieces.removeFirst();
      pieces.set(0, label + pieces.getFirst());
    }
    return packIntoLines(pieces, width, indent, "");
  }

  /// A command for a shell, with a backslash where it goes on.
  ///
  /// @param parts each stays on one line
  static List<String> wrapShellCommand(List<String> parts, int width) {
    List<String> pieces = new ArrayList<>(parts.stream().map(" "::concat).toList());
    pieces.set(0, " " + pieces.getFirst());
    return packIntoLines(pieces, width <= 0 ? Integer.MAX_VALUE : width - 2, "    ", " \\");
  }

  static List<String> packIntoLines(
      List<String> pieces, int width, String indent, String continuationMarker) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String piece : pieces) {
      if (!line.isEmpty() && line.length() + piece.length() > width) {
        lines.add(line + continuationMarker);
        line = new StringBuilder(indent).append(piece.stripLeading());
      } else {
        line.append(piece);
      }
    }
    lines.add(line.toString());
    return lines;
  }
}
