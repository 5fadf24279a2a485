package org.asaman.build.steps.patch;

import java.util.List;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Compares two versions of a C, C++, Rust or project settings file, ignoring the parts that cannot
/// affect a wheel.
///
/// Many fixes also change a comment, declare a function in a header, or set up a test. Such changes
/// do not affect the wheel, so they must not be reported as missing from it.
final class EffectiveText {
  private static final Pattern C_FILE_PATTERN = Pattern.compile("(?i).*\\.([ch](pp|xx)?|cc|hh)");

  /// Matches a comment, or captures a string or character literal as group 1 so that it can be
  /// kept. An unclosed string or comment matches to the end of the text, which keeps the search
  /// linear.
  private static final Pattern COMMENT_PATTERN =
      Pattern.compile(
          "(?s)(\"(?:[^\"\\\\]++|\\\\.?)*+\"?|'\\\\?.')|//[^\\n]*+|/\\*.*?(?:\\*/|\\z)");

  /// Matches an `#include` of a system header, or the prototype of a function.
  private static final Pattern C_DECLARATION_PATTERN =
      Pattern.compile(
          "(?m)^(#include <[\\w./]{1,100}>|(?!return\\b|else\\b)\\w{1,100}[\\w *]{0,200}[ *]\\w{1,100}\\([^(){};=]{0,1000}+\\);)");

  private static final Pattern RUST_TESTS_PATTERN =
      Pattern.compile("(?ms)^#\\[cfg\\(test\\)]\\s{1,10}mod \\w{1,100} \\{$.*?(^}|\\z)");

  /// Matches a table of `pyproject.toml` or `setup.cfg` that only development tools read.
  private static final Pattern DEVELOPMENT_TABLE_PATTERN =
      Pattern.compile(
          "(?ms)^\\[{1,2}(tool[.:])?(dependency-groups|pytest|coverage|flake8|ruff|mypy|pyright|pylint|black|isort|tox|towncrier|codespell|cibuildwheel)\\b.*?(?=^\\[|\\z)");

  private EffectiveText() {}

  /// Returns true if the two texts differ only in parts that cannot affect a wheel. Always returns
  /// false for an unsupported file type.
  static boolean isSame(String path, String before, String after) {
    if (List.of("pyproject.toml", "setup.cfg").contains(ArchiveMemberPaths.fileName(path))) {
      return withoutDevelopmentTables(before).equals(withoutDevelopmentTables(after));
    }
    boolean isRust = path.endsWith(".rs");
    Pattern inertPattern = isRust ? RUST_TESTS_PATTERN : C_DECLARATION_PATTERN;
    return (isRust || isCOrCpp(path))
        && extractCode(before, inertPattern).equals(extractCode(after, inertPattern));
  }

  static boolean isCOrCpp(String path) {
    return C_FILE_PATTERN.matcher(path).matches();
  }

  private static String withoutDevelopmentTables(String text) {
    return DEVELOPMENT_TABLE_PATTERN.matcher(text).replaceAll("").strip();
  }

  private static List<String> extractCode(String text, Pattern inertPattern) {
    String code = COMMENT_PATTERN.matcher(text).replaceAll("$1");
    return CodeLines.strippedLines(inertPattern.matcher(code).replaceAll(""));
  }
}
