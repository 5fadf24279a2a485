package org.asaman.formats.wheel;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Recognizes the tests in a wheel or its source by their paths. Each method matches slightly
/// different files, so replacing one method with another changes which files pass a check.
public final class TestFiles {
  private static final String TEST_DIRECTORY_REGEX = "_?tests?";
  private static final Pattern TEST_PATH_PATTERN =
      Pattern.compile(
          "(?:^|/)(?:(" + TEST_DIRECTORY_REGEX + ")/|(test_\\w*|\\w*_test|conftest|tests)\\.py$)");
  private static final Pattern TEST_OR_SAMPLE_PATTERN =
      Pattern.compile("(^|/)(" + TEST_DIRECTORY_REGEX + "|testing|docs?|examples?|benchmarks?)/");
  private static final Pattern BROAD_TEST_OR_SAMPLE_PATTERN =
      Pattern.compile(
          "(?i)(^|/)(([^/]*[ _-])?(tests?|testing|samples?|examples?|fixtures?)([ _-][^/]*)?/|(unit)?test(s|cases|data|suite)/|(test_[^/]*|[^/]*_test|conftest)\\.py$)");
  private static final Pattern SUITE_FILE_PATTERN =
      Pattern.compile("(?i)test_.*\\.py|.*_tests?\\.py|(conftest|tests)\\.py");
  private static final Pattern SUITE_DIRECTORY_PATTERN =
      Pattern.compile("(?i)(\\w+[-_]|unit)?tests?|test[-_]?(suite|data|cases)");

  private TestFiles() {}

  /// Returns the name of the test package or test module in the path, such as `tests` for
  /// `foo/tests/util.py`.
  public static Optional<String> findTestModuleName(String path) {
    return TEST_PATH_PATTERN
        .matcher(path)
        .results()
        .findFirst()
        .map(match -> Objects.requireNonNullElse(match.group(1), match.group(2)));
  }

  /// Returns true if the path is inside a directory such as `tests`, `docs`, `examples` or
  /// `benchmarks`. Unlike [#findTestModuleName], it ignores the file's name.
  public static boolean isTestOrSample(String path) {
    return TEST_OR_SAMPLE_PATTERN.matcher(path).find();
  }

  /// Returns true if the path might belong to tests or samples, including less common names such as
  /// `fixtures/`.
  public static boolean mayBeTestOrSample(String path) {
    // Prefer false positives. When callers match a wheel's files to its source, they reject a match
    // with a test file, so an unrecognized test file would weaken that check.
    return isTestOrSample(path.toLowerCase(Locale.ROOT))
        || BROAD_TEST_OR_SAMPLE_PATTERN.matcher(path).find();
  }

  /// Returns true if the file is named like a test. Unlike [#findTestModuleName], it ignores case
  /// and accepts `a_tests.py`.
  public static boolean hasTestSuiteName(String path) {
    return SUITE_FILE_PATTERN.matcher(ArchiveMemberPaths.fileName(path)).matches();
  }

  /// Returns true if the file is in a directory of tests. Unlike [#findTestModuleName], it ignores
  /// case and accepts `unittest/` and `test_data/`, but not `_tests/`.
  public static boolean isInTestSuiteDirectory(String path) {
    return Stream.of(ArchiveMemberPaths.parent(path).split("/", -1))
        .anyMatch(SUITE_DIRECTORY_PATTERN.asMatchPredicate());
  }

  /// Returns true if the path contains `/test/`, `/tests/` or `/Tests/`. A top-level `tests/`
  /// directory does not match.
  public static boolean isInTestSubdirectory(String path) {
    return Stream.of("/test/", "/tests/", "/Tests/").anyMatch(path::contains);
  }
}
