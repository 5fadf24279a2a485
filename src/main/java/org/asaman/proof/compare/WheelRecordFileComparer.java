package org.asaman.proof.compare;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.proof.model.ArchiveDifference;

/// Two RECORD files, row by row, without what follows from differences of other members.
final class WheelRecordFileComparer {
  private WheelRecordFileComparer() {}

  /// Tells rows of members that do not differ themselves, else how the files are written.
  ///
  /// @param differing the paths of members that differ
  static List<ArchiveDifference> compare(
      String member, byte[] left, byte[] right, Set<String> differing) {
    Map<String, String> leftRows = rows(left);
    Map<String, String> rightRows = rows(right);
    PerFileDifferenceCollector found =
        new PerFileDifferenceCollector(member, ArchiveDifference.Kind.RECORD);
    Set<String> paths = new TreeSet<>(leftRows.keySet());
    paths.addAll(rightRows.keySet());
    paths.removeIf(path -> Objects.equals(leftRows.get(path), rightRows.get(path)));
    for (String path : paths) {
      if (!differing.contains(path) || FileNameClassifier.isRecord(path)) {
        found.add("row " + path, leftRows.getOrDefault(path, ""), rightRows.getOrDefault(path, ""));
      }
    }
    List<String> leftOrder = leftRows.keySet().stream().filter(rightRows::containsKey).toList();
    List<String> rightOrder = rightRows.keySet().stream().filter(leftRows::containsKey).toList();
    if (!leftOrder.equals(rightOrder)) {
      int at = 0;
      while (leftOrder.get(at).equals(rightOrder.get(at))) {
        at++;
      }
      found.add("row order", leftOrder.get(at), rightOrder.get(at));
    }
    if (found.isEmpty() && paths.isEmpty()) {
      List<String> how = List.of("the same rows, other line ends or quotes");
      found.add("form", left.length + " bytes", right.length + " bytes", how);
    }
    return found.list("rows");
  }

  /// What stands after the path of each row, by the path; the last one counts of two.
  private static Map<String, String> rows(byte[] content) {
    Map<String, String> rows = new LinkedHashMap<>();
    for (String line : new String(content, StandardCharsets.UTF_8).split("\r?\n")) {
      int size = line.lastIndexOf(',');
      int hash = size < 0 ? -1 : line.lastIndexOf(',', size - 1);
      String path = hash < 0 ? line : line.substring(0, hash);
      if (path.length() > 1 && path.startsWith("\"") && path.endsWith("\"")) {
        path = path.substring(1, path.length() - 1).replace("\"\"", "\"");
      }
      rows.put(path, hash < 0 ? "" : line.substring(hash + 1));
    }
    return rows;
  }
}
