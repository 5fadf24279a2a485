package org.asaman.proof.compare.diff;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.proof.result.ArchiveDifference;

/// Compares the `RECORD` files of two wheels row by row. Skips the rows of files that are already
/// reported as different.
final class WheelRecordFileComparer {
  private WheelRecordFileComparer() {}

  /// Returns the differences in the rows, row order or formatting of two `RECORD` files.
  ///
  /// @param differingPaths the files whose rows are skipped, because their content is known to
  ///   differ
  static List<ArchiveDifference> compare(
      String pathInArchive, byte[] left, byte[] right, Set<String> differingPaths) {
    Map<String, String> leftRows = parseRows(left);
    Map<String, String> rightRows = parseRows(right);
    PerFileDifferenceCollector differences =
        new PerFileDifferenceCollector(pathInArchive, ArchiveDifference.Kind.RECORD);
    Set<String> paths = new TreeSet<>(leftRows.keySet());
    paths.addAll(rightRows.keySet());
    paths.removeIf(path -> Objects.equals(leftRows.get(path), rightRows.get(path)));
    for (String path : paths) {
      if (!differingPaths.contains(path) || ArchiveFileNameMatcher.isRecordFile(path)) {
        differences.add(
            "row " + path, leftRows.getOrDefault(path, ""), rightRows.getOrDefault(path, ""));
      }
    }
    List<String> leftOrder = leftRows.keySet().stream().filter(rightRows::containsKey).toList();
    List<String> rightOrder = rightRows.keySet().stream().filter(leftRows::containsKey).toList();
    int mismatchIndex = Arrays.mismatch(leftOrder.toArray(), rightOrder.toArray());
    if (mismatchIndex >= 0) {
      differences.add("row order", leftOrder.get(mismatchIndex), rightOrder.get(mismatchIndex));
    }
    if (differences.isEmpty() && paths.isEmpty()) {
      List<String> detailLines = List.of("the same rows, with different line endings or quotes");
      differences.add("form", left.length + " bytes", right.length + " bytes", detailLines);
    }
    return differences.finish("rows");
  }

  /// Maps each path in `RECORD` to its `hash,size` columns. If a path occurs twice, the last row
  /// wins.
  private static Map<String, String> parseRows(byte[] content) {
    Map<String, String> rows = new LinkedHashMap<>();
    for (String line : new String(content, StandardCharsets.UTF_8).split("\r?\n")) {
      int sizeCommaIndex = line.lastIndexOf(',');
      int hashCommaIndex = sizeCommaIndex < 0 ? -1 : line.lastIndexOf(',', sizeCommaIndex - 1);
      String path = hashCommaIndex < 0 ? line : line.substring(0, hashCommaIndex);
      if (path.length() > 1 && path.startsWith("\"") && path.endsWith("\"")) {
        path = path.substring(1, path.length() - 1).replace("\"\"", "\"");
      }
      rows.put(path, hashCommaIndex < 0 ? "" : line.substring(hashCommaIndex + 1));
    }
    return rows;
  }
}
