package org.asaman.formats.problem;

/// Makes untrusted text safe to display by replacing invisible characters with Unicode escapes.
public final class DisplayTextSanitizer {
  /// Letters, marks and symbols that render as blank, such as the Hangul fillers.
  private static final String BLANK_GLYPHS = "\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0";

  private DisplayTextSanitizer() {}

  /// Escapes control characters, other invisible characters and all spaces except the ASCII space.
  public static String escape(String text) {
    StringBuilder out = new StringBuilder(text.length());
    text.codePoints()
        .forEach(codePoint -> {
          if (isInvisible(codePoint)) {
            out.append(String.format("\\u%04x", codePoint));
          } else {
            out.appendCodePoint(codePoint);
          }
        });
    return out.toString();
  }

  /// Truncates text to `maxLength` characters, and appends an ellipsis if anything was removed.
  public static String truncate(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength) + "…";
  }

  private static boolean isInvisible(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      case Character.SPACE_SEPARATOR -> codePoint != ' ';
      default -> BLANK_GLYPHS.indexOf(codePoint) >= 0;
    };
  }
}
