package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// An `only-binary` entry, which selects a package's published wheel instead of a build. Its syntax
/// is `NAME`, `NAME:PLATFORM` or `NAME:PYTHON`.
///
/// @param scope the platform or Python version that the entry is limited to, if any
public record OnlyBinaryOptionValue(ProjectName name, Optional<String> scope)
    implements Comparable<OnlyBinaryOptionValue> {
  private static final int MAX_OPTION_LENGTH = 72;

  public static OnlyBinaryOptionValue of(ProjectName name) {
    return new OnlyBinaryOptionValue(name, Optional.empty());
  }

  /// Parses `NAME`, `NAME:PLATFORM` or `NAME:PYTHON`.
  ///
  /// @throws IllegalArgumentException if the text does not start with a valid project name
  public static OnlyBinaryOptionValue parse(String text) {
    String[] parts = text.split("(?<=.):(?=[\\w.-]+$)", 2);
    return new OnlyBinaryOptionValue(
        ProjectName.of(parts[0]), parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
  }

  /// Formats the entries as `--only-binary` options, split so that each option fits on one line.
  public static List<String> formatOptions(List<OnlyBinaryOptionValue> entries) {
    List<String> options = new ArrayList<>();
    for (OnlyBinaryOptionValue entry : entries) {
      if (options.isEmpty()
          || options.getLast().length() + entry.toString().length() > MAX_OPTION_LENGTH) {
        options.add("--only-binary " + entry);
      } else {
        options.add(options.removeLast() + "," + entry);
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
  public int compareTo(OnlyBinaryOptionValue other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return name + scope.map(":"::concat).orElse("");
  }
}
