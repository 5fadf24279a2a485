package org.asaman.report;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Wraps long lines at spaces. A width of 0, as used for files and pipes, disables wrapping.
public final class LineWrapper {
  /// Matches a command in backticks, with any punctuation in front of it.
  private static final Pattern EMBEDDED_COMMAND = Pattern.compile("[^ `]*+`[^`]{1,500}+`");

  private static final Pattern LABEL = Pattern.compile(" *+([a-z]++:|\\|)");

  private static final Pattern WORD = Pattern.compile(" *+[^ ]++");

  private LineWrapper() {}

  /// Wraps a message and indents the continuation lines. A shell command in the message stays on
  /// one line if it fits, so that the user can copy it.
  public static List<String> wrapProse(String line, int width) {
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
        boolean _ =
            wordMatcher.find(commandMatcher.end() - 1); // Include punctuation after the command.
      }
      pieces.add(text.substring(offset, wordMatcher.end()));
    }
    // Keep a word that is too long for any line, such as a path, next to its `error:` or `hint:`
    // prefix.
    if (pieces.size() > 1
        && LABEL.matcher(pieces.getFirst()).matches()
        && indent.length() + pieces.get(1).strip().length() > width) {
      String label = pieces.removeFirst();
      pieces.set(0, label + pieces.getFirst());
    }
    return packIntoLines(pieces, width, indent, "");
  }

  /// Wraps a shell command, ending each continued line with a backslash.
  ///
  /// @param parts the pieces of the command; lines break only between pieces
  public static List<String> wrapShellCommand(List<String> parts, int width) {
    List<String> pieces = new ArrayList<>(parts.stream().map(" "::concat).toList());
    pieces.set(0, " " + pieces.getFirst());
    return packIntoLines(pieces, width <= 0 ? Integer.MAX_VALUE : width - 2, "    ", " \\");
  }

  public static List<String> packIntoLines(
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
