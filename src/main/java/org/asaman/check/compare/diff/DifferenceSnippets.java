package org.asaman.check.compare.diff;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.gate.facts.ArchiveDifference;

/// Short, printable excerpts of two values that differ, for display in a diff report.
record DifferenceSnippets(String left, String right) {
  /// The maximum length of one excerpt.
  static final int MAX_CHARS = 200;

  /// The number of characters that an excerpt keeps before the first difference.
  private static final int LEADING_CONTEXT_CHARS = 60;

  private static final int MAX_HEX_BYTES = 16;

  /// Shortens two strings so that their first difference stays visible.
  static DifferenceSnippets of(String left, String right) {
    int mismatchIndex = Arrays.mismatch(left.toCharArray(), right.toCharArray());
    int commonPrefixLength = mismatchIndex < 0 ? left.length() : mismatchIndex;
    boolean fitsWithinLimit = Math.max(left.length(), right.length()) <= MAX_CHARS;
    int startIndex =
        fitsWithinLimit || commonPrefixLength <= LEADING_CONTEXT_CHARS
            ? 0
            : commonPrefixLength - LEADING_CONTEXT_CHARS;
    return new DifferenceSnippets(abbreviate(left, startIndex), abbreviate(right, startIndex));
  }

  /// Escapes unprintable characters and truncates the result to [#MAX_CHARS].
  static String abbreviate(String text) {
    return abbreviate(text, 0);
  }

  private static String abbreviate(String text, int startIndex) {
    String leadingEllipsis = startIndex > 0 ? "…" : "";
    int end = Math.min(text.length(), startIndex + MAX_CHARS);
    String escapedText =
        DisplayTextSanitizer.escape(text.substring(startIndex, end).replace("\t", "\\t"));
    boolean isComplete =
        end == text.length() && escapedText.length() + leadingEllipsis.length() <= MAX_CHARS;
    int availableChars = MAX_CHARS - 1 - leadingEllipsis.length();
    return leadingEllipsis
        + (isComplete
            ? escapedText
            : escapedText.substring(0, Math.min(escapedText.length(), availableChars)) + "…");
  }

  static String formatHex(byte[] bytes, int startIndex) {
    int end = Math.min(bytes.length, startIndex + MAX_HEX_BYTES);
    return startIndex >= bytes.length
        ? "ends after " + bytes.length + " bytes"
        : HexFormat.ofDelimiter(" ").formatHex(bytes, startIndex, end)
            + (end < bytes.length ? " …" : "");
  }

  /// Creates an [ArchiveDifference] with text that is escaped and shortened for display.
  ///
  /// @param location the part of the file that differs, such as `line 3`
  static ArchiveDifference createDifference(
      String pathInArchive,
      ArchiveDifference.Kind kind,
      String location,
      String left,
      String right,
      List<String> lines) {
    DifferenceSnippets snippets = of(left, right);
    return new ArchiveDifference(
        pathInArchive,
        kind,
        abbreviate(location),
        snippets.left(),
        snippets.right(),
        lines.stream().map(DifferenceSnippets::abbreviate).toList());
  }
}
