package org.asaman.gate.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.asaman.check.compare.diff.CompiledFileFixture;
import org.asaman.check.compare.diff.MachineCodeDiffFormatter;
import org.asaman.machinecode.ElfEquivalenceProver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class MachineCodeEquivalenceReportTest {
  @TempDir Path tempDir;

  @Test
  void listsFunctionsThatDifferBetweenTwoLibraries() throws Exception {
    String code =
        "int puts(const char *); int a(void) { return puts(\"a\"); } int b(int n) { return n + %d; }";
    byte[] left = CompiledFileFixture.compileLibrary(tempDir, code.formatted(5));
    List<ArchiveDifference> differences =
        MachineCodeDiffFormatter.compareFunctions(
            ElfEquivalenceProver::compare,
            "x.so",
            left,
            CompiledFileFixture.compileLibrary(tempDir, code.formatted(7)));

    assertThat(differences.getFirst().lines().getFirst()).startsWith("1 of 2 functions are equal");
    assertThat(differences.getLast().place()).isEqualTo("function b");
    assertThat(differences.getLast().lines())
        .anyMatch(line -> line.matches("! add .*5.*\\| add .*7.*"));
    assertThat(ElfEquivalenceProver.compare(left, left).isProven()).isFalse();
  }

  @Test
  void reportsWhichOfTwoElfFilesIsMalformed() throws Exception {
    byte[] completeLibrary =
        CompiledFileFixture.compileLibrary(tempDir, "int a(void) { return 1; }");
    byte[] truncatedLibrary = Arrays.copyOf(completeLibrary, 5000);
    assertThat(
            MachineCodeDiffFormatter.createReport(
                    ElfEquivalenceProver.compare(truncatedLibrary, completeLibrary),
                    truncatedLibrary,
                    completeLibrary)
                .describe())
        .startsWith("the published file is malformed");
    MachineCodeEquivalenceReport report =
        MachineCodeDiffFormatter.createReport(
            ElfEquivalenceProver.compare(completeLibrary, truncatedLibrary),
            completeLibrary,
            truncatedLibrary);
    assertThat(report.describe()).startsWith("the rebuilt file is malformed");
    assertThat(
            MachineCodeDiffFormatter.compareFunctions(
                    ElfEquivalenceProver::compare, "x.so", completeLibrary, truncatedLibrary)
                .getFirst()
                .lines()
                .getFirst())
        .startsWith("the second file is malformed");

    JsonMapper json = new JsonMapper();
    ObjectNode reportJson = json.valueToTree(report);
    assertThat(json.treeToValue(reportJson, MachineCodeEquivalenceReport.class)).isEqualTo(report);
    reportJson.remove("side");
    assertThat(json.treeToValue(reportJson, MachineCodeEquivalenceReport.class).describe())
        .startsWith("one of the files is malformed");
  }
}
