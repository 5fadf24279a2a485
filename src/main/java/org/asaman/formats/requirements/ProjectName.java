package org.asaman.formats.requirements;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;

/// A project name, normalized per PEP 503: lower case, with each run of `-`, `_` and `.` replaced
/// by one `-`.
public record ProjectName(String value) implements Comparable<ProjectName> {
  private static final Pattern NAME_PATTERN =
      Pattern.compile("[a-z0-9]|[a-z0-9][a-z0-9._-]*[a-z0-9]", Pattern.CASE_INSENSITIVE);

  /// A generous limit on the length of a project name. Real names are much shorter, because they
  /// must fit into a wheel's file name.
  private static final int MAX_LENGTH = 1000;

  private static final int MAX_DISPLAY_LENGTH = 200;

  public ProjectName {
    if (value.length() > MAX_LENGTH || !NAME_PATTERN.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "'"
              + DisplayTextSanitizer.truncate(value, MAX_DISPLAY_LENGTH)
              + "' is not a project name (PEP 508)");
    }
    value = normalize(value);
  }

  public static ProjectName of(String name) {
    return new ProjectName(name);
  }

  public static Optional<ProjectName> tryParse(String text) {
    return ExceptionTranslator.tryParse(() -> of(text));
  }

  /// Applies PEP 503 normalization without validating the name. Also used for the names of extras.
  public static String normalize(String name) {
    String dashed = name.replace('_', '-').replace('.', '-');
    return (dashed.contains("--") ? dashed.replaceAll("-+", "-") : dashed).toLowerCase(Locale.ROOT);
  }

  @Override
  public int compareTo(ProjectName other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
