package org.asaman.proof.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.proof.model.FileTextExcerpt;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FindingExcerptLoaderTest {
  @TempDir Path folder;

  private List<VerificationFinding> read(String... names) {
    return FindingExcerptLoader.attachInstalled(
        Stream.of(names)
            .map(name -> VerificationFinding.of(FindingType.INSTALLED_STRAY, name))
            .toList(),
        folder,
        folder);
  }

  @Test
  void largeDataCannotCrowdOutCode() throws IOException {
    for (String name : List.of("a", "b", "c", "d", "e")) {
      Files.writeString(folder.resolve(name), "x".repeat(70_000));
    }
    Files.writeString(folder.resolve("z.py"), "# note\rrun()\r\n");
    List<VerificationFinding> found = read("a", "b", "c", "d", "e", "z.py");
    assertThat(found.getFirst().excerpt())
        .contains(new FileTextExcerpt(List.of("# note", "run()"), false));
    assertThat(found.get(1).excerpt())
        .contains(new FileTextExcerpt(List.of("x".repeat(65_536)), true));
    assertThat(found.getLast().excerpt()).contains(new FileTextExcerpt(List.of(), true));
  }

  @Test
  void showsNoBinaryAndFollowsNoLink(@TempDir Path outside) throws IOException {
    Files.createSymbolicLink(
        folder.resolve("link.py"), Files.writeString(outside.resolve("key"), "secret"));
    Files.createSymbolicLink(folder.resolve("out"), outside);
    Files.writeString(folder.resolve("a.so"), "\177ELF\0");
    assertThat(read("link.py", "out/key", "a.so", "gone.py"))
        .hasSize(4)
        .allMatch(finding -> finding.excerpt().isEmpty());
  }
}
