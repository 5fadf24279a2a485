package org.asaman.apps.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.OpenAndAcceptedViolations;
import org.asaman.proof.policy.PolicyDecisionStatus;
import org.asaman.proof.policy.VerificationPolicyDecision;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.policy.WheelWithPolicyDecisions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// SARIF and Markdown keep to what GitHub accepts.
class GitHubSarifAndMarkdownTest {
  private static final String FINGERPRINT = "primaryLocationLineHash";
  private static final String URI = "/locations/0/physicalLocation/artifactLocation/uri";
  @TempDir Path folder;

  private static VerificationFinding added(String path) {
    return VerificationFinding.of(FindingType.ADDED_FILE, path);
  }

  private static WheelVerificationResult listed(
      Path lock, int line, VerificationFinding... findings) {
    return VerificationReportFixture.differing("a", List.of(findings))
        .at(Optional.of(new LineLocation(lock.toString(), line)));
  }

  private static JsonNode run(Path from, List<WheelVerificationResult> wheels) {
    return JsonMapper.shared()
        .readTree(
            VerificationSarifFormatter.of("asaman 1", VerificationReportFixture.of(wheels), from))
        .at("/runs/0");
  }

  private static String fileOf(Path from, Path lock) {
    return run(from, List.of(listed(lock, 3, added("a.py")))).at("/results/0" + URI).asString();
  }

  @Test
  void everyResultPointsAtAFileOfTheRepository() throws IOException {
    Path repository = folder.resolve("repository");
    Files.createDirectories(repository.resolve(".git"));
    Path app = Files.createDirectory(repository.resolve("my app"));
    Path outside = Files.createFile(folder.resolve("requirements.txt"));
    assertThat(fileOf(app, outside)).isEqualTo("pyproject.toml");
    Files.createFile(repository.resolve("asaman.sarif"));
    Files.createFile(repository.resolve("main.py"));
    assertThat(fileOf(app, outside)).isEqualTo("main.py");
    Files.createFile(app.resolve("pyproject.toml"));
    assertThat(fileOf(app, Path.of("-"))).isEqualTo("my%20app/pyproject.toml");
    Path lock = Files.createFile(repository.resolve("uv.lock"));
    assertThat(fileOf(app, Files.createSymbolicLink(app.resolve("uv.lock"), lock)))
        .isEqualTo("uv.lock");
  }

  @Test
  void eachFindingKeepsItsOwnFingerprintWhenTheLockAndOtherFindingsChange() throws IOException {
    Path lock = Files.createFile(folder.resolve("uv.lock"));
    VerificationFinding first =
        VerificationFinding.of(FindingType.NOT_CHECKED, "a.py")
            .naming(new FindingHeadlineDetail.Remark("too large"));
    VerificationFinding second =
        VerificationFinding.of(FindingType.NOT_CHECKED, "a.py")
            .naming(new FindingHeadlineDetail.Remark("unreadable"));
    List<String> before =
        run(folder, List.of(listed(lock, 3, first, second), listed(lock, 4, first)))
            .findValuesAsString(FINGERPRINT);
    assertThat(before).hasSize(3).doesNotHaveDuplicates();
    assertThat(run(folder, List.of(listed(lock, 9, second))).findValuesAsString(FINGERPRINT))
        .containsExactly(before.get(1));
  }

  @Test
  void aRuleIsAsSevereAsItsWorstFile() {
    List<VerificationFinding> findings =
        List.of(added("a.txt"), added("a.pth"), VerificationFinding.of(FindingType.LINK, "a.py"));
    JsonNode run = run(folder, List.of(VerificationReportFixture.differing("a", findings)));
    assertThat(run.get("results").findValuesAsString("security-severity"))
        .containsExactly("9.5", "8.0", "3.0");
    assertThat(run.get("tool").findValuesAsString("security-severity"))
        .containsExactly("9.5", "8.0");
    assertThat(run.at("/tool/driver/rules/1/fullDescription/text").asString())
        .isEqualTo("A file is a link.");
    assertThat(run.at("/tool/driver/rules/1/help/text").asString())
        .contains("Tell the project.", "docs/rules.md#link");
  }

  @Test
  void everyRuleHasAWholeSentence() {
    assertThat(FindingType.values())
        .allSatisfy(rule ->
            assertThat(SarifRule.of(rule).description()).matches("[A-Z]\\w*( [\\w,':-]+){3,}\\."));
  }

  @Test
  void tooManyResultsLoseTheLeastSevere() {
    List<VerificationFinding> findings =
        Stream.concat(
                IntStream.range(0, 99).mapToObj(i -> added(i + ".txt")), Stream.of(added("a.py")))
            .toList();
    JsonNode run =
        run(
            folder,
            IntStream.range(0, 51)
                .mapToObj(i -> VerificationReportFixture.differing("w" + i, findings))
                .toList());
    assertThat(run.get("results").findValuesAsString("security-severity"))
        .hasSize(5_000)
        .filteredOn("8.0"::equals)
        .hasSize(51);
    assertThat(run.get("invocations").toString()).contains("left out: 100 results");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\u202e", "語"})
  void markdownFitsAJobSummaryAndStillShowsAFinding(String letter) {
    String wide = letter.repeat(2_000);
    List<VerificationFinding> findings =
        IntStream.range(0, 11)
            .mapToObj(i ->
                VerificationFinding.of(FindingType.ADDED_FILE, i + wide + ".pth")
                    .naming(new FindingHeadlineDetail.AddedLine(wide)))
            .toList();
    List<WheelWithPolicyDecisions> entries = new ArrayList<>();
    VerificationConfig.AllowEntry exception =
        new VerificationConfig.AllowEntry(
            ProjectName.of("a"),
            Optional.empty(),
            VerificationResultLabel.DIFFERS,
            Optional.empty(),
            "read",
            List.of());
    for (int i = 0; i < 300; i++) {
      WheelVerificationResult wheel = VerificationReportFixture.differing(i + wide, findings);
      entries.add(VerificationReportFixture.POLICY.decide(wheel));
      entries.add(
          new WheelWithPolicyDecisions(
              wheel,
              new VerificationPolicyDecision<>(
                  PolicyDecisionStatus.ALLOWED,
                  wheel.outcome(),
                  List.of(exception),
                  OpenAndAcceptedViolations.NONE),
              Optional.empty()));
    }
    String markdown =
        VerificationMarkdownFormatter.of(
            VerificationReport.of(new VerificationRunResult(entries, VerificationCoverage.NONE)));
    assertThat(markdown.getBytes(UTF_8).length).isLessThan(1 << 20);
    assertThat(markdown).contains("more lines; the text report has them", "### ");
  }
}
