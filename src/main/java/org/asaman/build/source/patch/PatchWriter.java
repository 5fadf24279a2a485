package org.asaman.build.source.patch;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Writes the difference between two versions of a text file in the format that [PatchApplier]
/// reads.
public final class PatchWriter {
  private static final int CONTEXT_LINES = 3;

  private PatchWriter() {}

  /// Returns a unified diff with LF line ends, which is empty if the texts are equal.
  ///
  /// @param oldText empty if the patch creates the file
  public static String diff(String path, Optional<String> oldText, String newText) {
    List<String> oldLines = lines(oldText.orElse(""));
    List<String> lines =
        UnifiedDiffUtils.generateUnifiedDiff(
            oldText.isPresent() ? "a/" + path : "/dev/null",
            "b/" + path,
            oldLines,
            DiffUtils.diff(oldLines, lines(newText)),
            CONTEXT_LINES);
    return lines.stream()
        .map(line -> (oldText.isEmpty() ? line.replaceFirst("^@@ -1,0 ", "@@ -0,0 ") : line) + "\n")
        .collect(Collectors.joining());
  }

  private static List<String> lines(String text) {
    return (text.isEmpty() || text.endsWith("\n") ? text : text + "\0")
        .lines()
        .map(line -> line.replace("\0", "\n\\ No newline at end of file"))
        .toList();
  }
}
