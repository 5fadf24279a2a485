package org.asaman.check.compare.diff;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.gate.facts.ArchiveDifference;

/// Compares the `RECORD` files of two wheels entry by entry. Skips the entries of files that are
/// already reported as different.
final class WheelRecordFileComparer {
  private WheelRecordFileComparer() {}

  /// Returns the differences in the entries, entry order or formatting of two `RECORD` files.
  ///
  /// @param differingPaths the files whose entries are skipped, because their content is known to
  ///   differ
  static List<ArchiveDifference> compare(
      String pathInArchive, byte[] left, byte[] right, Set<String> differingPaths) {
    Map<String, String> leftEntries = parseEntries(left);
    Map<String, String> rightEntries = parseEntries(right);
    PerFileDifferenceCollector differences =
        new PerFileDifferenceCollector(pathInArchive, ArchiveDifference.Kind.RECORD);
    Set<String> paths = new TreeSet<>(leftEntries.keySet());
    paths.addAll(rightEntries.keySet());
    paths.removeIf(path -> Objects.equals(leftEntries.get(path), rightEntries.get(path)));
    for (String path : paths) {
      if (!differingPaths.contains(path) || ArchiveFileNameMatcher.isRecordFile(path)) {
        differences.add(
            "row " + path, leftEntries.getOrDefault(path, ""), rightEntries.getOrDefault(path, ""));
      }
    }
    List<String> leftOrder =
        leftEntries.keySet().stream().filter(rightEntries::containsKey).toList();
    List<String> rightOrder =
        rightEntries.keySet().stream().filter(leftEntries::containsKey).toList();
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

  /// Maps each path in `RECORD` to its `hash,size` columns. If a path occurs twice, the last entry
  /// wins.
  private static Map<String, String> parseEntries(byte[] content) {
    Map<String, String> entries = new LinkedHashMap<>();
    for (String line : new String(content, StandardCharsets.UTF_8).split("\r?\n")) {
      int sizeCommaIndex = line.lastIndexOf(',');
      int hashCommaIndex = sizeCommaIndex < 0 ? -1 : line.lastIndexOf(',', sizeCommaIndex - 1);
      String path = hashCommaIndex < 0 ? line : line.substring(0, hashCommaIndex);
      if (path.length() > 1 && path.startsWith("\"") && path.endsWith("\"")) {
        path = path.substring(1, path.length() - 1).replace("\"\"", "\"");
      }
      entries.put(path, hashCommaIndex < 0 ? "" : line.substring(hashCommaIndex + 1));
    }
    return entries;
  }
}
