package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PathGlobTest {
  @ParameterizedTest
  @CsvSource({
    "a/*.c, a/b.c, true",
    "a/*.c, a/b/c.c, false",
    "a/*.c, a/b.cpp, false",
    "a.c, abc, false",
    "a/**, a/b/c, true",
    "a/**, ab, false",
    "**/x.mo, x.mo, true",
    "**/x.mo, a/b/x.mo, true",
    "**/x.mo, ax.mo, false",
    "a/**.js, a/b/c.js, true",
    "**/a/*.js, a/b/a/c.js, true",
    "**/a/*.js, a/b/c.js, false",
    "[id]/*.js, [id]/a.js, true",
    "[id]/*.js, i/a.js, false",
    "a?.js, ab.js, false",
    "a\\*.js, a\\b.js, true"
  })
  void matchesWildcardsAgainstEntirePath(String pattern, String path, boolean shouldMatch) {
    assertThat(new PathGlob(pattern).matches(path)).isEqualTo(shouldMatch);
  }
}
