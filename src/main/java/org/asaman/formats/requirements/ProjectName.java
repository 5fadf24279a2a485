package org.asaman.formats.requirements;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PrintableText;

/// A project's name, normalised as PEP 503 says: lower case, runs of `-`, `_` and `.` are one `-`.
public record ProjectName(String value) implements Comparable<ProjectName> {
  private static final Pattern VALID =
      Pattern.compile("[a-z0-9]|[a-z0-9][a-z0-9._-]*[a-z0-9]", Pattern.CASE_INSENSITIVE);

  /// More than any file's name can hold.
  private static final int MOST_CHARACTERS = 1000;

  private static final int MOST_SHOWN = 200;
  private static final Pattern SEPARATORS = Pattern.compile("[-_.]+");

  public ProjectName {
    if (value.length() > MOST_CHARACTERS || !VALID.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "'" + PrintableText.cut(value, MOST_SHOWN) + "' is not a project name (PEP 508)");
    }
    value = normalise(value);
  }

  public static ProjectName of(String name) {
    return new ProjectName(name);
  }

  /// Empty if the text is no name.
  public static Optional<ProjectName> tryParse(String text) {
    return ExceptionTranslator.parse(() -> of(text));
  }

  /// The PEP 503 form of any text, valid name or not: also that of an extra.
  public static String normalise(String name) {
    return SEPARATORS.matcher(name).replaceAll("-").toLowerCase(Locale.ROOT);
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
