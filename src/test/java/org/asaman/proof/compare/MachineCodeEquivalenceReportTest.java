package org.asaman.proof.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.asaman.proof.machine.ElfEquivalenceProver;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.MachineCodeEquivalenceReport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class MachineCodeEquivalenceReportTest {
  @TempDir Path folder;

  @Test
  void ordinaryBuildsAreCountedAndListedButNeverProven() throws Exception {
    String code =
        "int puts(const char *); int a(void) { return puts(\"a\"); } int b(int n) { return n + %d; }";
    byte[] left = CompiledFileFixture.compiled(folder, code.formatted(5));
    List<ArchiveDifference> found =
        MachineCodeReportFactory.differences(
            "x.so", left, CompiledFileFixture.compiled(folder, code.formatted(7)));

    assertThat(found.getFirst().lines().getFirst()).startsWith("1 of 2 functions are equal");
    assertThat(found.getLast().place()).isEqualTo("function b");
    assertThat(found.getLast().lines()).anyMatch(line -> line.matches("! add .*5.*\\| add .*7.*"));
    assertThat(ElfEquivalenceProver.compare(left, left).proven()).isFalse();
  }

  @Test
  void namesTheMalformedFile() throws Exception {
    byte[] whole = CompiledFileFixture.compiled(folder, "int a(void) { return 1; }");
    byte[] cut = Arrays.copyOf(whole, 5000);
    assertThat(
            MachineCodeReportFactory.of(ElfEquivalenceProver.compare(cut, whole), cut, whole)
                .sentence())
        .startsWith("the published file is malformed");
    MachineCodeEquivalenceReport report =
        MachineCodeReportFactory.of(ElfEquivalenceProver.compare(whole, cut), whole, cut);
    assertThat(report.sentence()).startsWith("the rebuilt file is malformed");
    assertThat(
            MachineCodeReportFactory.differences("x.so", whole, cut).getFirst().lines().getFirst())
        .startsWith("the second file is malformed");

    JsonMapper json = new JsonMapper();
    ObjectNode stored = json.valueToTree(report);
    assertThat(json.treeToValue(stored, MachineCodeEquivalenceReport.class)).isEqualTo(report);
    stored.remove("side");
    assertThat(json.treeToValue(stored, MachineCodeEquivalenceReport.class).sentence())
        .startsWith("one of the files is malformed");
  }
}
