package org.asaman.build.source.patch;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// A range of the lines of a patch, such as one commit.
///
/// @param lines all lines of the patch, so that indexes correspond to line numbers in the file
/// @param end the index after the last line
/// @param gotFinalNewline true if the patch's last line had no newline until [PatchDecoder] added
///   one, so that line may be truncated
record PatchSection(List<String> lines, int start, int end, boolean gotFinalNewline) {
  static PatchSection of(List<String> lines, boolean gotFinalNewline) {
    return new PatchSection(lines, 0, lines.size(), gotFinalNewline);
  }

  PatchSection from(int index) {
    return new PatchSection(lines, index, end, gotFinalNewline);
  }

  PatchSection until(int index) {
    return new PatchSection(lines, start, index, gotFinalNewline);
  }

  /// Returns a line with its line end, or an empty string if `index` is outside the section.
  String line(int index) {
    return index >= start && index < end ? lines.get(index) : "";
  }

  IntStream indexes() {
    return IntStream.range(start, end);
  }

  /// Returns the first index that matches, or else `end`.
  int find(IntPredicate condition) {
    return indexes().filter(condition).findFirst().orElse(end);
  }

  boolean contains(IntPredicate condition) {
    return indexes().anyMatch(condition);
  }

  boolean isGitHeader(int index) {
    return line(index).startsWith(PatchParser.GIT_HEADER);
  }

  /// Whether the `---` and `+++` lines of a file start here.
  boolean isFileHeader(int index) {
    return line(index).startsWith("--- ") && line(index + 1).startsWith("+++ ");
  }

  boolean startsDiff(int index) {
    return line(index).startsWith("diff -") || isFileHeader(index);
  }

  /// Whether the `-- ` of an email signature is here. A hunk that removes the line `- ` looks the
  /// same, so this also requires ordinary text on the next line.
  boolean isSignature(int index) {
    String nextLine = line(index + 1);
    return line(index).stripTrailing().equals("--")
        && !nextLine.isBlank()
        && Character.isLetterOrDigit(nextLine.charAt(0))
        && !startsDiff(index + 1);
  }
}
