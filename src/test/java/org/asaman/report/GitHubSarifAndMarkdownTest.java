package org.asaman.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.WheelMatchLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests that SARIF and Markdown reports meet GitHub's format requirements and size limits.
class GitHubSarifAndMarkdownTest {
  private static final String FINGERPRINT_KEY = "primaryLocationLineHash";
  private static final String LOCATION_URI_POINTER =
      "/locations/0/physicalLocation/artifactLocation/uri";
  @TempDir Path tempDir;

  private static VerificationFinding createAddedFileFinding(String path) {
    return VerificationFinding.of(FindingType.ADDED_FILE, path);
  }

  private static WheelVerificationResult createResultAtLine(
      Path lock, int line, VerificationFinding... findings) {
    return VerificationReportFixture.createMismatchResult("a", List.of(findings))
        .withRequirementLocation(Optional.of(new LineLocation(lock.toString(), line)));
  }

  private static JsonNode formatSarifRun(Path workingDir, List<WheelVerificationResult> wheels) {
    return JsonMapper.shared()
        .readTree(
            VerificationSarifFormatter.format(
                "asaman 1", VerificationReportFixture.createReport(wheels), workingDir))
        .at("/runs/0");
  }

  private static String getReportedFileUri(Path workingDir, Path lock) {
    return formatSarifRun(
            workingDir, List.of(createResultAtLine(lock, 3, createAddedFileFinding("a.py"))))
        .at("/results/0" + LOCATION_URI_POINTER)
        .asString();
  }

  @Test
  void keepsSarifLocationsInsideRepository() throws IOException {
    Path repository = tempDir.resolve("repository");
    Files.createDirectories(repository.resolve(".git"));
    Path app = Files.createDirectory(repository.resolve("my app"));
    Path fileOutsideRepository = Files.createFile(tempDir.resolve("requirements.txt"));
    assertThat(getReportedFileUri(app, fileOutsideRepository)).isEqualTo("pyproject.toml");
    Files.createFile(repository.resolve("asaman.sarif"));
    Files.createFile(repository.resolve("main.py"));
    assertThat(getReportedFileUri(app, fileOutsideRepository)).isEqualTo("main.py");
    Files.createFile(app.resolve("pyproject.toml"));
    assertThat(getReportedFileUri(app, Path.of("-"))).isEqualTo("my%20app/pyproject.toml");
    Path lock = Files.createFile(repository.resolve("uv.lock"));
    assertThat(getReportedFileUri(app, Files.createSymbolicLink(app.resolve("uv.lock"), lock)))
        .isEqualTo("uv.lock");
  }

  @Test
  void keepsSarifFingerprintWhenLineNumberChanges() throws IOException {
    Path lock = Files.createFile(tempDir.resolve("uv.lock"));
    VerificationFinding first =
        VerificationFinding.of(FindingType.NOT_CHECKED, "a.py")
            .withMessageDetail(new VerificationFindingDetail.Remark("too large"));
    VerificationFinding second =
        VerificationFinding.of(FindingType.NOT_CHECKED, "a.py")
            .withMessageDetail(new VerificationFindingDetail.Remark("unreadable"));
    List<String> originalFingerprints =
        formatSarifRun(
                tempDir,
                List.of(
                    createResultAtLine(lock, 3, first, second), createResultAtLine(lock, 4, first)))
            .findValuesAsString(FINGERPRINT_KEY);
    assertThat(originalFingerprints).hasSize(3).doesNotHaveDuplicates();
    assertThat(
            formatSarifRun(tempDir, List.of(createResultAtLine(lock, 9, second)))
                .findValuesAsString(FINGERPRINT_KEY))
        .containsExactly(originalFingerprints.get(1));
  }

  @Test
  void setsSarifRuleSeverityFromMostSevereFinding() {
    List<VerificationFinding> findings =
        List.of(
            createAddedFileFinding("a.txt"),
            createAddedFileFinding("a.pth"),
            VerificationFinding.of(FindingType.LINK, "a.py"));
    JsonNode sarifRun =
        formatSarifRun(
            tempDir, List.of(VerificationReportFixture.createMismatchResult("a", findings)));
    assertThat(sarifRun.get("results").findValuesAsString("security-severity"))
        .containsExactly("9.5", "8.0", "3.0");
    assertThat(sarifRun.get("tool").findValuesAsString("security-severity"))
        .containsExactly("9.5", "8.0");
    assertThat(sarifRun.at("/tool/driver/rules/1/fullDescription/text").asString())
        .isEqualTo("A file is a link.");
    assertThat(sarifRun.at("/tool/driver/rules/1/help/text").asString())
        .contains("Tell the project.", "docs/rules.md#link");
  }

  @Test
  void describesEverySarifRuleWithFullSentence() {
    assertThat(FindingType.values())
        .allSatisfy(rule ->
            assertThat(SarifRule.forFindingType(rule).description())
                .matches("[A-Z]\\w*( [\\w,':-]+){3,}\\."));
  }

  @Test
  void keepsMostSevereResultsWhenSarifLimitIsExceeded() {
    List<VerificationFinding> findings =
        Stream.concat(
                IntStream.range(0, 99).mapToObj(i -> createAddedFileFinding(i + ".txt")),
                Stream.of(createAddedFileFinding("a.py")))
            .toList();
    JsonNode sarifRun =
        formatSarifRun(
            tempDir,
            IntStream.range(0, 51)
                .mapToObj(i -> VerificationReportFixture.createMismatchResult("w" + i, findings))
                .toList());
    assertThat(sarifRun.get("results").findValuesAsString("security-severity"))
        .hasSize(5_000)
        .filteredOn("8.0"::equals)
        .hasSize(51);
    assertThat(sarifRun.get("invocations").toString()).contains("left out: 100 results");
  }

  @Tag("heavy")
  @ParameterizedTest
  @ValueSource(strings = {"\u202e", "語"})
  void truncatesMarkdownToFitGitHubJobSummary(String letter) {
    String longText = letter.repeat(2_000);
    List<VerificationFinding> findings =
        IntStream.range(0, 11)
            .mapToObj(i ->
                VerificationFinding.of(FindingType.ADDED_FILE, i + longText + ".pth")
                    .withMessageDetail(new VerificationFindingDetail.AddedLine(longText)))
            .toList();
    List<WheelVerificationVerdict> entries = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      WheelVerificationResult wheel =
          VerificationReportFixture.createMismatchResult(i + longText, findings);
      entries.add(VerificationReportFixture.DEFAULT_POLICY.evaluate(wheel));
      Release release = Release.parse("a" + i + "==1.0");
      VerificationConfig.AllowEntry allowEntry =
          new VerificationConfig.AllowEntry(
              release.name(),
              Optional.of(release.version()),
              VerificationResultLabel.DIFFERS,
              Optional.empty(),
              longText,
              List.of());
      entries.add(
          new VerificationPolicy(
                  WheelMatchLevel.COMPILED,
                  new VerificationConfig(
                      Optional.empty(),
                      Set.of(),
                      false,
                      Optional.empty(),
                      List.of(allowEntry),
                      GitRepositoryConfig.NONE,
                      List.of()))
              .evaluate(VerificationReportFixture.createMismatchResult("a" + i, findings)));
    }
    String markdown =
        VerificationMarkdownFormatter.format(
            VerificationReport.of(new VerificationRunResult(entries, VerificationScope.NONE)));
    assertThat(markdown.getBytes(UTF_8).length).isLessThan(1 << 20);
    assertThat(markdown).contains("more lines; the text report has them", "### ");
  }

  @Test
  void countsBytesToFitGitHubJobSummary() {
    truncatesMarkdownToFitGitHubJobSummary("語");
  }
}
