package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// A package whose published wheel is taken: `NAME`, `NAME:PLATFORM` or `NAME:PYTHON`.
///
/// @param scope the one platform or Python that it holds for
public record OnlyBinary(ProjectName name, Optional<String> scope)
    implements Comparable<OnlyBinary> {
  private static final int LONGEST_OPTION = 72;

  public static OnlyBinary of(ProjectName name) {
    return new OnlyBinary(name, Optional.empty());
  }

  /// Reads what [#toString] gives.
  ///
  /// @throws IllegalArgumentException if it starts with no name of a project
  public static OnlyBinary parse(String text) {
    String[] parts = text.split("(?<=.):(?=[\\w.-]+$)", 2);
    return new OnlyBinary(
        ProjectName.of(parts[0]), parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
  }

  /// The `--only-binary` options for these packages, each short enough for one line.
  public static List<String> options(List<OnlyBinary> names) {
    List<String> options = new ArrayList<>();
    for (OnlyBinary name : names) {
      if (options.isEmpty()
          || options.getLast().length() + name.toString().length() > LONGEST_OPTION) {
        options.add("--only-binary " + name);
      } else {
        options.add(options.removeLast() + "," + name);
      }
    }
    return options;
  }

  public Optional<String> python() {
    return scope.filter(text -> text.matches("3\\.\\d+t?"));
  }

  public Optional<String> platform() {
    return scope.filter(_ -> python().isEmpty());
  }

  @Override
  public int compareTo(OnlyBinary other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return name + scope.map(":"::concat).orElse("");
  }
}
