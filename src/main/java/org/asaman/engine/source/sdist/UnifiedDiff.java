package org.asaman.engine.source.sdist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Parses and applies multi-file patches in the unified format of `diff -u` and `git diff`.
///
/// There is no fuzz: all context lines and removed lines must match. If a hunk has moved, the
/// nearest match is used. The first path component is stripped, as with `patch -p1`. Files are
/// treated as bytes, which preserves any encoding and a missing final newline.
final class UnifiedDiff {
  private static final Pattern HUNK_HEADER_PATTERN =
      Pattern.compile(
          "@@ -(\\d{1,9})(?:,(\\d{1,9}))? \\+(\\d{1,9})(?:,(\\d{1,9}))? @@.*", Pattern.DOTALL);
  private static final Pattern UNSUPPORTED_HEADER_PATTERN =
      Pattern.compile(
          "(rename|copy) (from|to) .*|GIT binary patch|Binary files .* differ|(old|new) mode .*|new file mode (?!100644).*");
  private static final Pattern FILE_MODE_PATTERN = Pattern.compile("(new|deleted) file mode ");
  private static final Pattern EPOCH_DATE_PATTERN = Pattern.compile("(1970-01-01|1969-12-31) ");
  private static final String DEV_NULL = "/dev/null";

  /// The changes to one file. `oldPath` is empty for a created file, and `newPath` for a deleted
  /// one.
  record FileDiff(Optional<String> oldPath, Optional<String> newPath, List<Hunk> hunks) {}

  /// Replaces `oldLines` with `newLines`, both including their line terminators.
  ///
  /// @param oldStart the 1-based line number in the old file
  private record Hunk(int oldStart, List<String> oldLines, List<String> newLines) {}

  private final List<String> lines;
  private int position;

  private UnifiedDiff(byte[] patch) {
    this.lines = splitLines(new String(patch, ISO_8859_1));
  }

  /// Parses a patch into one diff per file.
  ///
  /// @throws IllegalArgumentException if the patch is malformed or unsupported; the message has the
  ///   line number
  static List<FileDiff> parse(byte[] patch) {
    return new UnifiedDiff(patch).parseFiles();
  }

  private List<FileDiff> parseFiles() {
    List<FileDiff> files = new ArrayList<>();
    boolean awaitingHunks = false;
    while (position < lines.size()) {
      String line = lines.get(position);
      if (UNSUPPORTED_HEADER_PATTERN.matcher(line.stripTrailing()).matches()) {
        throw parseError(
            "'" + line.strip() + "' is not supported: a patch may only change lines of text");
      }
      if (line.startsWith("diff --git ") && awaitingHunks) {
        throw parseError("creating or deleting an empty file (the previous one) is not supported");
      }
      awaitingHunks = awaitingHunks || FILE_MODE_PATTERN.matcher(line).lookingAt();
      position++;
      if (line.startsWith("--- ")
          && position < lines.size()
          && lines.get(position).startsWith("+++ ")) {
        String newHeader = lines.get(position++);
        files.add(new FileDiff(parsePath(line), parsePath(newHeader), parseHunks()));
        awaitingHunks = false;
      }
    }
    if (awaitingHunks) {
      throw parseError("creating or deleting an empty file (the last one) is not supported");
    }
    if (files.isEmpty()) {
      position = 0;
      throw parseError("expected a unified diff, with '--- ' and '+++ ' lines");
    }
    return files;
  }

  private List<Hunk> parseHunks() {
    List<Hunk> hunks = new ArrayList<>();
    while (position < lines.size() && lines.get(position).startsWith("@@ ")) {
      hunks.add(parseHunk());
    }
    String nextLine = position < lines.size() ? lines.get(position) : "";
    boolean looksLikeHunkLine = !nextLine.isEmpty() && " +-".indexOf(nextLine.charAt(0)) >= 0;
    if (looksLikeHunkLine && !nextLine.startsWith("--- ") && !nextLine.startsWith("-- ")) {
      throw parseError("the hunk has more lines than its '@@' header states");
    }
    if (hunks.isEmpty()) {
      throw parseError("expected a hunk, starting with '@@', after the file names");
    }
    return hunks;
  }

  private Hunk parseHunk() {
    Matcher header = HUNK_HEADER_PATTERN.matcher(lines.get(position));
    if (!header.matches()) {
      throw parseError("invalid hunk header, expected '@@ -LINE,COUNT +LINE,COUNT @@'");
    }
    position++;
    int oldCount = parseCount(header.group(2));
    int newCount = parseCount(header.group(4));
    List<String> oldLines = new ArrayList<>();
    List<String> newLines = new ArrayList<>();
    while (oldLines.size() < oldCount || newLines.size() < newCount) {
      String line = position < lines.size() ? lines.get(position) : "";
      switch (line.isEmpty() ? '\0' : line.charAt(0)) {
        case ' ' -> {
          oldLines.add(line.substring(1));
          newLines.add(line.substring(1));
        }
        // This is a blank context line whose leading space was trimmed by an editor.
        case '\n' -> {
          oldLines.add(line);
          newLines.add(line);
        }
        case '-' -> oldLines.add(line.substring(1));
        case '+' -> newLines.add(line.substring(1));
        default -> throw parseError("the hunk has fewer lines than its '@@' header states");
      }
      position++;
      if (position < lines.size() && lines.get(position).startsWith("\\")) {
        stripFinalNewlineIf(oldLines, line.charAt(0) != '+');
        stripFinalNewlineIf(newLines, line.charAt(0) != '-');
        position++;
      }
    }
    if (oldLines.size() != oldCount || newLines.size() != newCount) {
      throw parseError("the hunk's line counts do not match its '@@' header");
    }
    return new Hunk(Integer.parseInt(header.group(1)), oldLines, newLines);
  }

  private static void stripFinalNewlineIf(List<String> lines, boolean condition) {
    if (condition) {
      lines.addLast(lines.removeLast().replace("\n", ""));
    }
  }

  private static int parseCount(String text) {
    return text == null ? 1 : Integer.parseInt(text);
  }

  /// Returns the path in a diff header: `--- a/src/x.py` gives `src/x.py`.
  ///
  /// Returns empty if the header marks the file as absent, with `/dev/null` or with the 1970
  /// timestamp that `diff -N` writes.
  private Optional<String> parsePath(String line) {
    String[] parts = line.substring(4).split("\t", 2);
    String name = new String(parts[0].strip().getBytes(ISO_8859_1), UTF_8);
    if ((parts.length == 2 && EPOCH_DATE_PATTERN.matcher(parts[1]).lookingAt())
        || name.equals(DEV_NULL)) {
      return Optional.empty();
    }
    String path = name.replaceFirst("^[^/]*/", "");
    List<String> segments = List.of(path.split("/", -1));
    if (name.startsWith("\"") || segments.stream().anyMatch(Set.of("", ".", "..")::contains)) {
      throw parseError(
          "'" + name + "' must be an unquoted path inside the source, without '.' or '..'");
    }
    return Optional.of(path);
  }

  /// Returns `content` with the hunks of `diff` applied.
  ///
  /// @throws IllegalArgumentException if a hunk does not match
  static byte[] apply(FileDiff diff, byte[] content) {
    List<String> fileLines = splitLines(new String(content, ISO_8859_1));
    int offset = 0;
    int minIndex = 0;
    for (int i = 0; i < diff.hunks().size(); i++) {
      Hunk hunk = diff.hunks().get(i);
      int expectedIndex = hunk.oldStart() - (hunk.oldLines().isEmpty() ? 0 : 1) + offset;
      int index = findNearestMatch(fileLines, hunk.oldLines(), expectedIndex, minIndex);
      if (index < 0) {
        throw new IllegalArgumentException(
            "hunk " + (i + 1) + " (line " + hunk.oldStart() + ") does not match the file");
      }
      fileLines.subList(index, index + hunk.oldLines().size()).clear();
      fileLines.addAll(index, hunk.newLines());
      minIndex = index + hunk.newLines().size();
      offset = index - expectedIndex + offset + hunk.newLines().size() - hunk.oldLines().size();
    }
    return String.join("", fileLines).getBytes(ISO_8859_1);
  }

  /// Searches `fileLines` for `oldLines`, moving outward from `expectedIndex`. Ignores matches
  /// before `minIndex`. Returns the index of the nearest match, or -1.
  private static int findNearestMatch(
      List<String> fileLines, List<String> oldLines, int expectedIndex, int minIndex) {
    int maxIndex = fileLines.size() - oldLines.size();
    if (oldLines.isEmpty()) {
      return expectedIndex >= minIndex && expectedIndex <= maxIndex ? expectedIndex : -1;
    }
    for (int distance = 0; distance <= fileLines.size(); distance++) {
      for (int index : new int[] {expectedIndex - distance, expectedIndex + distance}) {
        if (index >= minIndex
            && index <= maxIndex
            && fileLines.subList(index, index + oldLines.size()).equals(oldLines)) {
          return index;
        }
      }
    }
    return -1;
  }

  /// Splits text into lines, keeping the line terminators.
  private static List<String> splitLines(String text) {
    return Arrays.stream(text.split("(?<=\n)"))
        .filter(line -> !line.isEmpty())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private IllegalArgumentException parseError(String message) {
    return new IllegalArgumentException("line " + (position + 1) + ": " + message);
  }
}
