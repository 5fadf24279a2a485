package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TestFilesTest {
  private static final List<String> PATHS =
      List.of(
          "tests/a.py",
          "a/Tests/b.py",
          "a/_tests/b.py",
          "unittest/a.py",
          "docs/a.py",
          "fixtures/a.py",
          "a/test_b.py",
          "a/b_tests.py",
          "a/latest/b.py");

  @Test
  void findsTestModules() {
    assertThat(PATHS.stream().flatMap(path -> TestFiles.findTestModuleName(path).stream()))
        .containsExactly("tests", "_tests", "test_b");
  }

  @Test
  void findsTestsAndSamples() {
    assertThat(PATHS)
        .filteredOn(TestFiles::isTestOrSample)
        .containsExactly("tests/a.py", "a/_tests/b.py", "docs/a.py");
    assertThat(PATHS)
        .filteredOn(path -> !TestFiles.mayBeTestOrSample(path))
        .containsExactly("unittest/a.py", "a/b_tests.py", "a/latest/b.py");
  }

  @Test
  void findsTestSuites() {
    assertThat(PATHS)
        .filteredOn(TestFiles::hasTestSuiteName)
        .containsExactly("a/test_b.py", "a/b_tests.py");
    assertThat(PATHS)
        .filteredOn(TestFiles::isInTestSuiteDirectory)
        .containsExactly("tests/a.py", "a/Tests/b.py", "unittest/a.py");
    assertThat(PATHS).filteredOn(TestFiles::isInTestSubdirectory).containsExactly("a/Tests/b.py");
  }
}
