package org.asaman.proof.compare;

import java.util.ArrayList;
import java.util.List;
import org.asaman.proof.model.ArchiveDifference;

/// What differs in one member, of which only so many places are told.
final class PerFileDifferenceCollector {
  static final int MOST_PLACES = 50;
  private static final int MOST_TEXTS = 20;

  private final String member;
  private final ArchiveDifference.Kind kind;
  private final List<ArchiveDifference> told = new ArrayList<>();
  private int more;

  PerFileDifferenceCollector(String member, ArchiveDifference.Kind kind) {
    this.member = member;
    this.kind = kind;
  }

  boolean isEmpty() {
    return told.isEmpty();
  }

  void add(String place, String left, String right) {
    add(place, left, right, List.of());
  }

  void add(String place, String left, String right, List<String> lines) {
    if (told.size() < MOST_PLACES) {
      told.add(DifferenceSnippets.difference(member, kind, place, left, right, lines));
    } else {
      more++;
    }
  }

  /// Adds a place that has several texts, of which only one side has these.
  void add(String place, List<String> onlyLeft, List<String> onlyRight) {
    List<String> lines = new ArrayList<>();
    onlyLeft.stream().limit(MOST_TEXTS).forEach(text -> lines.add("-" + text));
    onlyRight.stream().limit(MOST_TEXTS).forEach(text -> lines.add("+" + text));
    int untold = onlyLeft.size() + onlyRight.size() - lines.size();
    if (untold > 0) {
      lines.add("and " + untold + " more");
    }
    String left = onlyLeft.isEmpty() ? "" : onlyLeft.getFirst();
    String right = onlyRight.isEmpty() ? "" : onlyRight.getFirst();
    add(place, left, right, lines);
  }

  /// All that is told; the last entry says how much more there is.
  ///
  /// @param places what the places are, such as `lines`
  List<ArchiveDifference> list(String places) {
    if (more > 0) {
      told.add(
          new ArchiveDifference(
              member, kind, "more " + places, "", "", List.of(more + " more places differ")));
    }
    return told;
  }
}
