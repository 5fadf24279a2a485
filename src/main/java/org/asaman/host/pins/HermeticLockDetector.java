package org.asaman.host.pins;

import java.util.List;
import java.util.Map;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.toml.TomlTableReader;

/// Detects whether a build lock pins Python and compilers, even if the file is too damaged to
/// parse.
public final class HermeticLockDetector {
  private HermeticLockDetector() {}

  /// Returns true if `text` is a build lock that was created with `--hermetic`. Such a lock has a
  /// line like `spec = "python=3.12"`.
  ///
  /// Tolerates syntax errors and newer formats. Otherwise an attacker could turn off hermetic
  /// builds by corrupting the file.
  public static boolean isHermetic(String text) {
    return GitMergeConflictParser.splitSides(text).stream()
        .map(side -> TomlTableReader.parseLeniently("", side).flatten())
        .anyMatch(HermeticLockDetector::hasPythonSpec);
  }

  private static boolean hasPythonSpec(Object value) {
    return switch (value) {
      case Map<?, ?> table ->
          table.entrySet().stream()
              .anyMatch(entry ->
                  entry.getValue() instanceof String text
                      ? (((List<?>) entry.getKey()).getLast().equals("spec")
                          && text.contains("python"))
                      : hasPythonSpec(entry.getValue()));
      case List<?> array -> array.stream().anyMatch(HermeticLockDetector::hasPythonSpec);
      default -> false;
    };
  }
}
