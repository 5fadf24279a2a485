package org.asaman.formats.problem;

/// Text of unknown origin, made fit to be shown: what has no face of its own is written as
/// `\u202e`.
public final class PrintableText {
  /// Letters and marks that are drawn as nothing.
  private static final String FILLERS = "\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0";

  private PrintableText() {}

  /// The text with all characters made visible that are none of their own, and all spaces but the
  /// one of ASCII.
  public static String of(String text) {
    StringBuilder out = new StringBuilder(text.length());
    text.codePoints()
        .forEach(c -> {
          if (isInvisible(c)) {
            out.append(String.format("\\u%04x", c));
          } else {
            out.appendCodePoint(c);
          }
        });
    return out.toString();
  }

  /// The start of a text that may be very long.
  public static String cut(String text, int most) {
    return text.length() <= most ? text : text.substring(0, most) + "…";
  }

  private static boolean isInvisible(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      case Character.SPACE_SEPARATOR -> c != ' ';
      default -> FILLERS.indexOf(c) >= 0;
    };
  }
}
