package org.asaman.sync.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OtherPythonHintAdapterTest {
  private static String adapt(String pythons, String range, String failed, String suggested) {
    List<String> typed = List.of("asaman", "sync", "--python", failed, "--python=3.12", "--locked");
    return new OtherPythonHintAdapter(
            List.of(pythons.split(" ", -1)),
            VersionSpecifierSet.parse(range),
            new SyncCommandLine(typed))
        .adapt(BuildHints.otherPython(suggested), failed)
        .oneLine();
  }

  @ParameterizedTest
  @CsvSource({
    "3.12 3.15, 3.15, 3.14, --python 3.12 --python 3.14",
    "3.12 3.14 3.15, 3.14, 3.12, --python 3.12",
    "3.14t 3.15, 3.14t, 3.14, --python 3.14 --python 3.15"
  })
  void replacesOnlyThePythonsThatFail(
      String pythons, String failed, String suggested, String options) {
    assertThat(adapt(pythons, ">=3.12", failed, suggested))
        .isEqualTo("or, to use Python %s instead, run `asaman sync %s`", suggested, options);
  }

  @Test
  void saysIfRequiresPythonForbidsTheSuggestion() {
    assertThat(adapt("3.15", ">=3.15", "3.15", "3.14"))
        .contains("allow it in `requires-python` (now >=3.15), lock again, and run");
  }
}
