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

  private static AcceptedFinding finding(String name, String path) {
    return new AcceptedFinding(
        ProjectName.of(name),
        AcceptedFinding.Check.QUICK,
        new AcceptedFinding.File(path, "a".repeat(64), ""),
        "",
        "read");
  }

  private AcceptedFindingsFile writeAndRead(String text) throws IOException {
    return AcceptedFindingsFile.read(
        Files.writeString(folder.resolve(AcceptedFindingsFile.FILE_NAME), text));
  }

  private String render(AcceptedFinding... findings) {
    return AcceptedFindingsFile.read(folder.resolve("none"))
        .renderWithChanges(List.of(findings), Set.of());
  }

  @Test
  void sortsFindingsByPackageName() {
    AcceptedFinding first = finding("a", "z.py");
    AcceptedFinding second = finding("b", "a.py");
    assertThat(render(second, first))
        .isEqualTo(render(first, second))
        .containsSubsequence("version = 1", "z.py", "a.py");
  }

  @Test
  void preservesCommentsAndLineEndings() throws IOException {
    String text =
        (render(finding("a", "a.py"), finding("c", "c.py")) + "# last\n")
            .replace("[[accepted.a]]", "# apart\n\n# about a\n[[accepted.a]]")
            .replace("[[accepted.c]]", "# about c\n[[accepted.c]] # beside\n# inside")
            .replace("\n", "\r\n");
    assertThat(
            writeAndRead(text)
                .renderWithChanges(List.of(finding("b", "b.py")), Set.of(finding("a", "a.py"))))
        .containsSubsequence(
            "# apart\r\n",
            "# about a",
            "b.py",
            "# about c\r\n[[accepted.c]] # beside\r\n# inside\r\n",
            "# last")
        .doesNotContain("a.py");
  }

  @Test
  void escapesSpecialCharactersInPaths() throws IOException {
    AcceptedFinding maliciousFinding = finding("a", "x\"\n[[accepted.b]]\u202e\\.py");
    assertThat(render(maliciousFinding)).doesNotContain("\u202e");
    assertThat(writeAndRead(render(maliciousFinding)).findings()).containsExactly(maliciousFinding);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "version = 1|version = 2|upgrade asaman",
        "reason = \"read\"|reason = \" \"|expected an explanation of why",
        "source = \"nothing\"||no 'source'",
        "check =|<<<<<<< HEAD|asaman-accepted.toml:9"
      })
  void rejectsInvalidFileWithHelpfulMessage(
      String validText, String invalidText, String expectedMessage) {
    assertThatThrownBy(() ->
            writeAndRead(
                render(finding("a", "a.py"))
                    .replace(validText, invalidText == null ? "" : invalidText)))
        .hasMessageContaining(expectedMessage);
  }
}
