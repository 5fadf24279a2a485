package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the hunks of one file.
final class HunkParser {
  static final Pattern HEADER_PATTERN =
      Pattern.compile(
          "@@ -(\\d{1,9})(?:,(\\d{1,9}))? \\+(\\d{1,9})(?:,(\\d{1,9}))? @@(.*)", Pattern.DOTALL);

  /// As in GNU patch, this many blank context lines may be missing at the end of a hunk, because
  /// editors strip them.
  private static final int MAX_REMOVED_BLANK_LINES = 3;

  private final PatchSection text;
  private final boolean isStrict;
  private int position;

  /// @param text starts at the first hunk
  HunkParser(PatchSection text, Strictness strictness) {
    this.text = text;
    this.isStrict = strictness == Strictness.STRICT;
    this.position = text.start();
  }

  /// The index of the line after the hunks that were parsed.
  int position() {
    return position;
  }

  /// @throws PatchException with the line number, if a hunk is malformed
  List<Hunk> parse() {
    List<Hunk> hunks = new ArrayList<>();
    while (line().startsWith("@@ ")) {
      hunks.add(parseHunk());
    }
    // A line of two dashes starts the signature of `git format-patch`.
    boolean endsFile =
        line().startsWith("--- ")
            || line().startsWith("-- ")
            || line().strip().equals("--")
            || (isStrict && line().isBlank());
    if (Hunk.isHunkLine(line()) && !endsFile) {
      throw error("the hunk has more lines than its '@@' header states");
    }
    if (hunks.isEmpty()) {
      throw error("expected a hunk, starting with '@@', after the file names");
    }
    return hunks;
  }

  private Hunk parseHunk() {
    Matcher header = HEADER_PATTERN.matcher(line());
    if (!header.matches()) {
      throw error("invalid hunk header, expected '@@ -LINE,COUNT +LINE,COUNT @@'");
    }
    position++;
    int oldCount = Integer.parseInt(Objects.requireNonNullElse(header.group(2), "1"));
    int newCount = Integer.parseInt(Objects.requireNonNullElse(header.group(4), "1"));
    List<String> oldLines = new ArrayList<>();
    List<String> newLines = new ArrayList<>();
    StringBuilder markers = new StringBuilder();
    boolean isPadded = false;
    while (oldLines.size() < oldCount || newLines.size() < newCount) {
      String line;
      if (isStrict && atNextPart()) {
        int missingLines = oldCount - oldLines.size();
        if (missingLines != newCount - newLines.size()
            || missingLines > MAX_REMOVED_BLANK_LINES
            || markers.toString().isBlank()) {
          throw fewerLinesError();
        }
        isPadded = true;
        line = text.line(position - 1).endsWith("\r\n") ? " \r\n" : " \n";
      } else {
        line = nextHunkLine();
      }
      markers.append(line.charAt(0));
      if (!line.startsWith("+")) {
        oldLines.add(line.substring(1));
      }
      if (!line.startsWith("-")) {
        newLines.add(line.substring(1));
      }
    }
    if (oldLines.size() != oldCount || newLines.size() != newCount) {
      throw error("the hunk's line counts do not match its '@@' header");
    }
    return new Hunk(
        Integer.parseInt(header.group(1)),
        Integer.parseInt(header.group(3)),
        oldLines,
        newLines,
        markers.toString(),
        header.group(5).strip(),
        isPadded || (text.gotFinalNewline() && position == text.lines().size()));
  }

  /// Returns true at the end of the diff, or at the next file's header. A `---` and `+++` pair is
  /// taken as a file header only if an `@@` line follows, because it could also be a removed and an
  /// added line.
  private boolean atNextPart() {
    return line().isEmpty()
        || line().startsWith("diff -")
        || (text.isFileHeader(position)
            && HEADER_PATTERN.matcher(text.line(position + 2)).matches());
  }

  /// Returns the hunk's next line, including its leading space, `+` or `-`. Removes the line end if
  /// `\ No newline at end of file` follows.
  private String nextHunkLine() {
    // An editor may have removed the leading space of a blank context line.
    boolean lacksMarker = line().equals("\n") || (isStrict && line().equals("\r\n"));
    String line = lacksMarker ? " " + line() : line();
    if (!Hunk.isHunkLine(line)) {
      throw fewerLinesError();
    }
    position++;
    if (line().startsWith("\\")) { // "\ No newline at end of file"
      line = line.replaceFirst(isStrict && line().endsWith("\r\n") ? "\r?\n" : "\n", "");
      position++;
    }
    return line;
  }

  private PatchException fewerLinesError() {
    return error("the hunk has fewer lines than its '@@' header states");
  }

  private PatchException error(String cause) {
    return PatchException.atLine(position, cause, PatchParser.RECREATE_HINT);
  }

  private String line() {
    return text.line(position);
  }
}
