package org.asaman.check.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SuspiciousFileExcerptLoaderTest {
  @TempDir Path tempDir;

  private List<VerificationFinding> loadFindingsWithExcerpts(String... names) {
    return loadFindings(FindingType.INSTALLED_CHANGED, names);
  }

  private List<VerificationFinding> loadFindings(FindingType type, String... names) {
    return SuspiciousFileExcerptLoader.attachExcerptsFromEnvironment(
        Stream.of(names).map(name -> VerificationFinding.of(type, name)).toList(),
        tempDir,
        tempDir);
  }

  @Test
  void prioritizesCodeOverDataWhenExcerptsExceedSizeLimit() throws IOException {
    for (String name : List.of("a", "b", "c", "d", "e")) {
      Files.writeString(tempDir.resolve(name), "x".repeat(70_000));
    }
    Files.writeString(tempDir.resolve("z.py"), "# note\rrun()\r\n");
    List<VerificationFinding> findings = loadFindingsWithExcerpts("a", "b", "c", "d", "e", "z.py");
    assertThat(findings.getFirst().excerpt())
        .contains(new FileTextExcerpt(List.of("# note", "run()"), false));
    assertThat(findings.get(1).excerpt())
        .contains(new FileTextExcerpt(List.of("x".repeat(65_536)), true));
    assertThat(findings.getLast().excerpt()).contains(new FileTextExcerpt(List.of(), true));
  }

  @Test
  void quotesAStrayFileOnlyIfPythonRunsItAtStartup() throws IOException {
    Files.writeString(tempDir.resolve("settings.py"), "PASSWORD = 1");
    Files.writeString(tempDir.resolve("hook.pth"), "import os");

    assertThat(loadFindings(FindingType.INSTALLED_STRAY, "settings.py", "hook.pth"))
        .filteredOn(finding -> finding.excerpt().isPresent())
        .map(VerificationFinding::path)
        .containsExactly("hook.pth");
  }

  @Test
  void showsExcerptsOnlyForRegularTextFiles(@TempDir Path outsideDirectory) throws IOException {
    Files.createSymbolicLink(
        tempDir.resolve("link.py"), Files.writeString(outsideDirectory.resolve("key"), "secret"));
    Files.createSymbolicLink(tempDir.resolve("out"), outsideDirectory);
    Files.writeString(tempDir.resolve("a.so"), "\177ELF\0");
    assertThat(loadFindingsWithExcerpts("link.py", "out/key", "a.so", "gone.py"))
        .hasSize(4)
        .allMatch(finding -> finding.excerpt().isEmpty());
  }
}
