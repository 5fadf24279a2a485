package org.asaman.proof.compare;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.model.ArchiveDifference;

/// Short printable forms of what archives hold.
record DifferenceSnippets(String left, String right) {
  /// The longest text of one side.
  static final int MOST_CHARS = 200;

  /// As much of a text is kept before the first difference.
  private static final int BEFORE = 60;

  private static final int MOST_HEX = 16;

  /// Two texts, cut so that the first difference can be seen.
  static DifferenceSnippets of(String left, String right) {
    int first = Arrays.mismatch(left.toCharArray(), right.toCharArray());
    int same = first < 0 ? left.length() : first;
    boolean fits = Math.max(left.length(), right.length()) <= MOST_CHARS;
    int from = fits || same <= BEFORE ? 0 : same - BEFORE;
    return new DifferenceSnippets(text(left, from), text(right, from));
  }

  /// One text, printable and cut after [#MOST_CHARS].
  static String text(String text) {
    return text(text, 0);
  }

  private static String text(String text, int from) {
    String start = from > 0 ? "…" : "";
    int end = Math.min(text.length(), from + MOST_CHARS);
    String cut = DisplayTextSanitizer.escape(text.substring(from, end).replace("\t", "\\t"));
    boolean whole = end == text.length() && cut.length() + start.length() <= MOST_CHARS;
    int room = MOST_CHARS - 1 - start.length();
    return start + (whole ? cut : cut.substring(0, Math.min(cut.length(), room)) + "…");
  }

  static String hex(byte[] bytes, int from) {
    int end = Math.min(bytes.length, from + MOST_HEX);
    return from >= bytes.length
        ? "ends after " + bytes.length + " bytes"
        : HexFormat.ofDelimiter(" ").formatHex(bytes, from, end) + (end < bytes.length ? " …" : "");
  }

  /// A difference with short and printable texts.
  static ArchiveDifference difference(
      String member, ArchiveDifference.Kind kind, String place, String left, String right) {
    return difference(member, kind, place, left, right, List.of());
  }

  static ArchiveDifference difference(
      String member,
      ArchiveDifference.Kind kind,
      String place,
      String left,
      String right,
      List<String> lines) {
    DifferenceSnippets sides = of(left, right);
    return new ArchiveDifference(
        member,
        kind,
        text(place),
        sides.left(),
        sides.right(),
        lines.stream().map(DifferenceSnippets::text).toList());
  }
}
