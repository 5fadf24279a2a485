package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptedFindingsFileTest {
  @TempDir Path folder;

  private static AcceptedFinding decision(String name, String path) {
    return new AcceptedFinding(
        ProjectName.of(name),
        AcceptedFinding.Check.QUICK,
        new AcceptedFinding.File(path, "a".repeat(64), ""),
        "",
        "read");
  }

  private AcceptedFindingsFile file(String text) throws IOException {
    return AcceptedFindingsFile.read(Files.writeString(folder.resolve(AcceptedFindingsFile.NAME), text));
  }

  private String of(AcceptedFinding... decisions) {
    return AcceptedFindingsFile.read(folder.resolve("none")).changed(List.of(decisions), Set.of());
  }

  @Test
  void isSortedWhateverTheOrderOfDecisions() {
    AcceptedFinding first = decision("a", "z.py");
    AcceptedFinding second = decision("b", "a.py");
    assertThat(of(second, first))
        .isEqualTo(of(first, second))
        .containsSubsequence("version = 1", "z.py", "a.py");
  }

  @Test
  void keepsCommentsAndLineEnds() throws IOException {
    String text =
        (of(decision("a", "a.py"), decision("c", "c.py")) + "# last\n")
            .replace("[[accepted.a]]", "# apart\n\n# about a\n[[accepted.a]]")
            .replace("[[accepted.c]]", "# about c\n[[accepted.c]] # beside\n# inside")
            .replace("\n", "\r\n");
    assertThat(file(text).changed(List.of(decision("b", "b.py")), Set.of(decision("a", "a.py"))))
        .containsSubsequence(
            "# apart\r\n",
            "# about a",
            "b.py",
            "# about c\r\n[[accepted.c]] # beside\r\n# inside\r\n",
            "# last")
        .doesNotContain("a.py");
  }

  @Test
  void aPathStaysText() throws IOException {
    AcceptedFinding odd = decision("a", "x\"\n[[accepted.b]]\u202e\\.py");
    assertThat(of(odd)).doesNotContain("\u202e");
    assertThat(file(of(odd)).decisions()).containsExactly(odd);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "version = 1|version = 2|upgrade asaman",
        "reason = \"read\"|reason = \" \"|say why",
        "source = \"nothing\"||no 'source'",
        "check =|<<<<<<< HEAD|asaman-accepted.toml:9"
      })
  void refusesAMistakeInOneLine(String right, String wrong, String words) {
    assertThatThrownBy(
            () -> file(of(decision("a", "a.py")).replace(right, wrong == null ? "" : wrong)))
        .hasMessageContaining(words);
  }
}
