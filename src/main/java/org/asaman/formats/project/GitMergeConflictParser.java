package org.asaman.formats.project;

import java.util.List;

/// Splits text with git conflict markers into the "ours" and "theirs" versions. Both include all
/// changes that merged cleanly.
public final class GitMergeConflictParser {

  private enum Section {
    COMMON,
    OURS,
    BASE,
    THEIRS
  }

  private GitMergeConflictParser() {}

  public static boolean hasMarkers(String text) {
    return text.contains("<<<<<<<") && text.contains("\n=======") && text.contains("\n>>>>>>>");
  }

  /// Returns the "ours" and "theirs" versions, or just the text if it has no conflict markers.
  public static List<String> splitSides(String text) {
    return hasMarkers(text)
        ? List.of(extractSide(text, Section.OURS), extractSide(text, Section.THEIRS))
        : List.of(text);
  }

  private static String extractSide(String text, Section side) {
    StringBuilder result = new StringBuilder();
    Section section = Section.COMMON;
    for (String line : text.lines().toList()) {
      switch (line.substring(0, Math.min(7, line.length()))) {
        case "<<<<<<<" -> section = Section.OURS;
        case "|||||||" -> section = Section.BASE;
        case "=======" -> section = Section.THEIRS;
        case ">>>>>>>" -> section = Section.COMMON;
        default -> result.append(section == Section.COMMON || section == side ? line + "\n" : "");
      }
    }
    return result.toString();
  }
}
