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

  private static final String STARTUP_NAME =
      "([^/]*\\.(pth|start)|(__pycache__/)?(site|user)customize[./].*)";
  private static final Pattern RUN_AT_START =
      Pattern.compile("(?s)([^/]+\\.data/(purelib|platlib|data(/.*-packages)?)/)?" + STARTUP_NAME);
  private static final Pattern RUNS =
      Pattern.compile(
          "(?is).*\\.(py[cwodz]?|pth|start|so(\\.[0-9.]+)?|dll|dylib|exe|sh|bat|ps1|[cm]?js|wasm|jar|egg|whl|zip|pkl|pickle)"
              + "|[^/]+\\.data/(scripts|data/bin)/.*|.*-info/entry_points\\.txt");

  private static final String TEST_FOLDER = "_?tests?";
  private static final Pattern TEST =
      Pattern.compile(
          "(?:^|/)(?:(" + TEST_FOLDER + ")/|(test_\\w*|\\w*_test|conftest|tests)\\.py$)");
  private static final Pattern TEST_OR_SAMPLE =
      Pattern.compile("(^|/)(" + TEST_FOLDER + "|testing|docs?|examples?|benchmarks?)/");
  private static final Pattern LIKE_TEST =
      Pattern.compile(
          "(?i)(^|/)(([^/]*[ _-])?(tests?|testing|samples?|examples?|fixtures?)([ _-][^/]*)?/|(unit)?test(s|cases|data|suite)/|(test_[^/]*|[^/]*_test|conftest)\\.py$)");

  public static FileExecutionRisk of(String path) {
    if (runsAtStart(path)) {
      return STARTUP;
    }
    return RUNS.matcher(path).matches() ? CODE : DATA;
  }

  public static boolean runsAtStart(String path) {
    return RUN_AT_START.matcher(path).matches();
  }

  /// Whether it would start with Python if one of its folders were `site-packages`.
  public static boolean mayRunAtStart(String path) {
    return path.matches("(?s)(.*/)?" + STARTUP_NAME);
  }

  /// Whether Python reads it line by line at its start, if it is in `site-packages`.
  public static boolean isSiteFile(String path) {
    return path.endsWith(".pth") || path.endsWith(".start");
  }

  /// The name of the test package or test module that a path is in.
  public static Optional<String> testName(String path) {
    return TEST.matcher(path)
        .results()
        .findFirst()
        .map(test -> Objects.requireNonNullElse(test.group(1), test.group(2)));
  }

  /// Whether a path is in one of the usual folders of tests, docs, examples and benchmarks.
  public static boolean isTestOrSample(String path) {
    return TEST_OR_SAMPLE.matcher(path).find();
  }

  /// The same with unusual names too, for a rule that must not let a test be installed.
  public static boolean mayBeTestOrSample(String path) {
    return isTestOrSample(path.toLowerCase(Locale.ROOT)) || LIKE_TEST.matcher(path).find();
  }
}
