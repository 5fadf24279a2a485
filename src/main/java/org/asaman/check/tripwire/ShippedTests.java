package org.asaman.check.tripwire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.wheel.FileKind;

/// Finds the modules of a release that may be tests, judging by their paths. [ImportSimulator] then
/// treats any of them that other code imports as an ordinary module.
final class ShippedTests {
  private static final Pattern TEST_FILE_PATTERN =
      Pattern.compile("/(test\\w+|\\w+_test|conftest)\\.py$");
  private static final Pattern TEST_DIRECTORY_PATTERN =
      Pattern.compile("^tests/|/(_?tests?|testing)/");
  private static final Pattern DOTTED_NAME_PATTERN =
      Pattern.compile("[\\w.]+", Pattern.UNICODE_CHARACTER_CLASS);

  private final FileTree files;

  /// Whether the release has tests. If not, a package such as `django.test` is library code.
  private final boolean hasTests;

  ShippedTests(FileTree files) {
    this.files = files;
    this.hasTests =
        files.paths().stream()
            .anyMatch(path ->
                TEST_DIRECTORY_PATTERN.matcher(path).find()
                    ? TEST_FILE_PATTERN.matcher(path).find()
                    : isTestFile(path));
  }

  boolean mayInclude(PackageModule module) {
    return hasTests
        && !module.name.isEmpty()
        && (TEST_DIRECTORY_PATTERN
                .matcher(module.name.replace('.', '/') + (module.isPackage() ? "/" : ""))
                .find()
            || isTestFile(module.path));
  }

  private boolean isTestFile(String path) {
    return TEST_FILE_PATTERN.matcher(path).find()
        && (path.endsWith("/conftest.py")
            || files
                .readBytes(path)
                .map(content -> new String(content, UTF_8))
                .filter(text -> text.contains("def test"))
                .isPresent());
  }

  /// Returns the dotted names that appear in `entry_points.txt` and in start-up files. The modules
  /// among them run outside a test run too.
  Stream<String> listDeclaredModules() {
    return files.paths().stream()
        .filter(path ->
            hasTests && (path.endsWith("/entry_points.txt") || FileKind.runsAtPythonStartup(path)))
        .flatMap(path -> files.readBytes(path).stream())
        .flatMap(content -> DOTTED_NAME_PATTERN.matcher(new String(content, UTF_8)).results())
        .map(MatchResult::group);
  }
}
