package org.asaman.engine.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
// each byte.

import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/// Replaces `oldLines` with `newLines`. Lines include their line ends, and hold one character for
///
/// @param oldStart the 1-based number of the first line before the change
record Hunk(int oldStart, int newStart, List<String> oldLines, List<String> newLines) {
  Hunk reversed() {
    return new Hunk(newStart, oldStart, newLines, oldLines);
  }

  /// Returns a copy whose lines end with `lineEnd`, which is LF or CRLF.
  Hunk withLineEnds(String lineEnd) {
    UnaryOperator<List<String>> converter =
        lines ->
            lines.stream().map(line -> line.replace("\r\n", "\n").replace("\n", lineEnd)).toList();
    return new Hunk(oldStart, newStart, converter.apply(oldLines), converter.apply(newLines));
  }

  /// Splits text into lines, and keeps their line ends.
  static List<String> splitLines(byte[] text) {
    return Arrays.stream(new String(text, ISO_8859_1).split("(?<=\n)"))
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
