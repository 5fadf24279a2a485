package org.asaman.proof.result;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// How dangerous a tampered file would be, judged by when the file can run. The constants are
/// ordered from most to least dangerous.
public enum FileExecutionRisk {
  /// The highest risk, for example a `.pth` file, which Python runs at every startup. A changed
  /// requirement or entry point has the same risk.
  STARTUP,
  /// A Python module, native library or script.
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

  /// Returns true for a file such as `src/hook.pth`, which Python would run at startup once
  /// installed in `site-packages`.
  public static boolean mayRunAtPythonStartup(String path) {
    // Any parent directory could end up as `site-packages`, so match at every depth.
    return path.matches("(?s)(.*/)?" + STARTUP_FILE_REGEX);
  }

  /// Returns true for `.pth` and `.start` files, which Python reads from `site-packages` line by
  /// line at startup.
  public static boolean isPthOrStartFile(String path) {
    return path.endsWith(".pth") || path.endsWith(".start");
  }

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
  /// `benchmarks`.
  public static boolean isTestOrSample(String path) {
    return TEST_OR_SAMPLE_PATTERN.matcher(path).find();
  }

  /// Returns true if the path might belong to tests or samples, including less common names such as
  /// `fixtures/`.
  public static boolean mayBeTestOrSample(String path) {
    // Match broadly, because an overlooked test file could be accepted as the source of an
    // installed file.
    return isTestOrSample(path.toLowerCase(Locale.ROOT))
        || BROAD_TEST_OR_SAMPLE_PATTERN.matcher(path).find();
  }
}
