package org.asaman.formats.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PinnedBuildInputsFileTest {
  @ParameterizedTest
  @CsvSource({
    "pyproject.build.toml, PROJECT_LOCK, build lock, run `asaman lock .`",
    "lib/pyproject.build.toml, PROJECT_LOCK, build lock, run `asaman lock lib`",
    "pyproject.build.toml, REQUIREMENTS_LOCK, build lock, 'run `asaman lock --upgrade a pyproject.txt`'",
    "all.toml, BUNDLE, bundle's build lock,"
        + " run `asaman lock --upgrade a`; then run `asaman bundle`",
    "a.json, RECORD_OR_RECIPE, list of build inputs, generate this file again"
  })
  void explainsHowToRegenerateOutdatedLockFile(
      Path path, PinnedBuildInputsFile.Kind kind, String expectedNoun, String expectedHint) {
    assertThat(
            ProblemFormatter.oneLine(
                new Problem.StaleLock(new PinnedBuildInputsFile(path, kind), "why", "a")))
        .isEqualTo(
            "%s: the %s is out of date: why; check what changed, then %s",
            path, expectedNoun, expectedHint);
  }
}
