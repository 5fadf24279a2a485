package org.asaman.host.event;

import java.util.List;
import java.util.Set;

/// The purpose of a conda package, as the progress display labels it.
public enum ToolKind {
  /// Python and the other packages that every build gets, such as bash.
  PYTHON("Python"),
  COMPILERS("compilers"),
  /// Packages that only some builds need, such as libpq or CMake.
  LIBRARIES("libraries");

  private final String label;

  ToolKind(String label) {
    this.label = label;
  }

  /// Returns a phrase such as `Python and compilers`, for a set that is not empty.
  public static String describe(Set<ToolKind> kinds) {
    List<String> labels = kinds.stream().sorted().map(kind -> kind.label).toList();
    return labels.size() == 1
        ? labels.getFirst()
        : String.join(", ", labels.subList(0, labels.size() - 1)) + " and " + labels.getLast();
  }
}
