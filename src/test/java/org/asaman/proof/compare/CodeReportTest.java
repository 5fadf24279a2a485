package org.asaman.proof.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.asaman.proof.machine.CodeProof;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CodeReportTest {
  @TempDir Path folder;

  @Test
  void ordinaryBuildsAreCountedAndListedButNeverProven() throws Exception {
    String code =
        "int puts(const char *); int a(void) { return puts(\"a\"); } int b(int n) { return n + %d; }";
    byte[] left = Tools.compiled(folder, code.formatted(5));
    List<Difference> found =
        CodeReport.differences("x.so", left, Tools.compiled(folder, code.formatted(7)));

    assertThat(found.getFirst().lines().getFirst()).startsWith("1 of 2 functions are equal");
    assertThat(found.getLast().place()).isEqualTo("function b");
    assertThat(found.getLast().lines()).anyMatch(line -> line.matches("! add .*5.*\\| add .*7.*"));
    assertThat(CodeProof.compare(left, left).proven()).isFalse();
  }
}
