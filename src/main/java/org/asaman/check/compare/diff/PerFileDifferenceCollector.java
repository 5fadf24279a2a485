package org.asaman.check.compare.diff;

import java.util.ArrayList;
import java.util.List;
import org.asaman.gate.facts.ArchiveDifference;

/// Collects the differences within one archive member, up to [#MAX_DIFFERENCES].
final class PerFileDifferenceCollector {
  static final int MAX_DIFFERENCES = 50;
  private static final int MAX_VALUES_PER_SIDE = 20;

  private final String memberPath;
  private final ArchiveDifference.Kind kind;
  private final List<ArchiveDifference> differences = new ArrayList<>();
  private int omittedCount;

  PerFileDifferenceCollector(String memberPath, ArchiveDifference.Kind kind) {
    this.memberPath = memberPath;
    this.kind = kind;
  }

  boolean isEmpty() {
    return differences.isEmpty();
  }

  void add(String location, String left, String right) {
    add(location, left, right, List.of());
  }

  void add(String location, String left, String right, List<String> lines) {
    if (differences.size() < MAX_DIFFERENCES) {
      differences.add(
          DifferenceSnippets.createDifference(memberPath, kind, location, left, right, lines));
    } else {
      omittedCount++;
    }
  }

  /// Reports that a list, such as the dependencies in `METADATA`, has different items in the left
  /// and right files.
  ///
  /// @param location the list's name in the report, such as `field Requires-Dist`
  void add(String location, List<String> onlyLeft, List<String> onlyRight) {
    List<String> lines = new ArrayList<>();
    onlyLeft.stream().limit(MAX_VALUES_PER_SIDE).forEach(text -> lines.add("-" + text));
    onlyRight.stream().limit(MAX_VALUES_PER_SIDE).forEach(text -> lines.add("+" + text));
    int omittedValueCount = onlyLeft.size() + onlyRight.size() - lines.size();
    if (omittedValueCount > 0) {
      lines.add("and " + omittedValueCount + " more");
    }
    String left = onlyLeft.isEmpty() ? "" : onlyLeft.getFirst();
    String right = onlyRight.isEmpty() ? "" : onlyRight.getFirst();
    add(location, left, right, lines);
  }

  /// Ends the collection and returns the differences. If there were more than [#MAX_DIFFERENCES], a
  /// final entry says how many were omitted.
  ///
  /// @param unitName the plural noun for that final entry, such as `lines`
  List<ArchiveDifference> finish(String unitName) {
    if (omittedCount > 0) {
      differences.add(
          new ArchiveDifference(
              memberPath,
              kind,
              "more " + unitName,
              "",
              "",
              List.of(omittedCount + " more places differ")));
    }
    return differences;
  }
}
