package org.asaman.proof.model;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// What a file can do, judging by its place: start with Python, run, or be read. The most dangerous
/// comes first. It also says which paths are tests.
public enum FileExecutionRisk {
  /// Python runs it whenever it starts. A requirement and an entry point count as much.
  STARTUP,
  /// A module, library or script.
  CODE,
  DATA;

  private static final String STARTUP_FILE_REGEX =
      "([^/]*\\.(pth|start)|(__pycache__/)?(site|user)customize[./].*)";
  private static final Pattern STARTUP_PATH_PATTERN =
      Pattern.compile(
          "(?s)([^/]+\\.data/(purelib|platlib|data(/.*-packages)?)/)?" + STARTUP_FILE_REGEX);
  private static final Pattern CODE_PATH_PATTERN =
      Pattern.compile(
          "(?is).*\\.(py[cwodz]?|pth|start|so(\\.[0-9.]+)?|dll|dylib|exe|sh|bat|ps1|[cm]?js|wasm|jar|egg|whl|zip|pkl|pickle)"
              + "|[^/]+\\.data/(scripts|data/bin)/.*|.*-info/entry_points\\.txt");

  private static final String TEST_DIRECTORY_REGEX = "_?tests?";
  private static final Pattern TEST_PATH_PATTERN =
      Pattern.compile(
          "(?:^|/)(?:(" + TEST_DIRECTORY_REGEX + ")/|(test_\\w*|\\w*_test|conftest|tests)\\.py$)");
  private static final Pattern TEST_OR_SAMPLE_PATTERN =
      Pattern.compile("(^|/)(" + TEST_DIRECTORY_REGEX + "|testing|docs?|examples?|benchmarks?)/");
  private static final Pattern BROAD_TEST_OR_SAMPLE_PATTERN =
      Pattern.compile(
          "(?i)(^|/)(([^/]*[ _-])?(tests?|testing|samples?|examples?|fixtures?)([ _-][^/]*)?/|(unit)?test(s|cases|data|suite)/|(test_[^/]*|[^/]*_test|conftest)\\.py$)");

  public static FileExecutionRisk of(String path) {
    if (runsAtPythonStartup(path)) {
      return STARTUP;
    }
    return CODE_PATH_PATTERN.matcher(path).matches() ? CODE : DATA;
  }

  public static boolean runsAtPythonStartup(String path) {
    return STARTUP_PATH_PATTERN.matcher(path).matches();
  }

  /// Whether it would start with Python if one of its folders were `site-packages`.
  public static boolean mayRunAtPythonStartup(String path) {
    return path.matches("(?s)(.*/)?" + STARTUP_FILE_REGEX);
  }

  /// Whether Python reads it line by line at its start, if it is in `site-packages`.
  public static boolean isPthOrStartFile(String path) {
    return path.endsWith(".pth") || path.endsWith(".start");
  }

  /// The name of the test package or test module that a path is in.
  public static Optional<String> findTestModuleName(String path) {
    return TEST_PATH_PATTERN
        .matcher(path)
        .results()
        .findFirst()
        .map(match -> Objects.requireNonNullElse(match.group(1), match.group(2)));
  }

  /// Whether a path is in one of the usual folders of tests, docs, examples and benchmarks.
  public static boolean isTestOrSample(String path) {
    return TEST_OR_SAMPLE_PATTERN.matcher(path).find();
  }

  /// The same with unusual names too, for a rule that must not let a test be installed.
  public static boolean mayBeTestOrSample(String path) {
    return isTestOrSample(path.toLowerCase(Locale.ROOT))
        || BROAD_TEST_OR_SAMPLE_PATTERN.matcher(path).find();
  }
}
