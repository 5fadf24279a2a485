package org.asaman.formats.project;

import java.util.List;

/// The two versions of a text in which git marked conflicts. Both have all changes that merged
/// cleanly.
public final class MergeConflict {

  private enum Part {
    BOTH,
    OURS,
    BASE,
    THEIRS
  }

  private MergeConflict() {}

  public static boolean isIn(String text) {
    return text.contains("<<<<<<<") && text.contains("\n=======") && text.contains("\n>>>>>>>");
  }

  /// Ours and theirs, or the text alone if it has no conflict.
  public static List<String> sides(String text) {
    return isIn(text) ? List.of(side(text, Part.OURS), side(text, Part.THEIRS)) : List.of(text);
  }

  private static String side(String text, Part wanted) {
    StringBuilder side = new StringBuilder();
    Part part = Part.BOTH;
    for (String line : text.lines().toList()) {
      switch (line.substring(0, Math.min(7, line.length()))) {
        case "<<<<<<<" -> part = Part.OURS;
        case "|||||||" -> part = Part.BASE;
        case "=======" -> part = Part.THEIRS;
        case ">>>>>>>" -> part = Part.BOTH;
        default -> side.append(part == Part.BOTH || part == wanted ? line + "\n" : "");
      }
    }
    return side.toString();
  }
}
