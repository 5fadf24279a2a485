package org.asaman.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.report.VerificationReportFixture.createReport;
import static org.asaman.report.VerificationReportFixture.formatText;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FailureReportTest {
  private static final VerificationFinding CHANGED_FILE =
      new VerificationFinding(
              FindingType.CHANGED_FILE,
              "a.py",
              true,
              true,
              TextLineComparer.compareIgnoringLineEndings(
                  "a.py", "pay()\n".getBytes(UTF_8), "run()\n".getBytes(UTF_8)))
          .withMessageDetail(new VerificationFindingDetail.AddedLine("pay()"));

  private static VerificationReport reportOwnWheel(Message message) {
    BuildInputOrigin inputs =
        new BuildInputOrigin(
            BuildInputOrigin.LockStatus.LOCK,
            "uv.build.toml",
            List.of(),
            Optional.empty(),
            Optional.empty());
    WheelToSdistComparisonResult failure =
        WheelToSdistComparisonResult.ofFailure(
                WheelMatchLevel.DIFFERS, message, VerificationResultCause.CHANGED)
            .withFindings(List.of(CHANGED_FILE));
    return createReport(
        List.of(
            WheelVerificationResult.of(new DistributionFileId("a", "1", "", ""), failure)
                .withLocalRebuild(LocalRebuildSummary.NONE.withProvenance(inputs))));
  }

  @Test
  void suggestsFixForTamperedLocalWheelInEveryReportFormat(@TempDir Path directory) {
    VerificationReport report =
        reportOwnWheel(Message.of("was changed", SyncedProjectHints.THEN_SYNC).withCause("why"));
    String text = formatText(report, true);
    String markdown = VerificationMarkdownFormatter.format(report);
    assertThat(text)
        .contains(
            """
            differs   a 1  was changed
              cause: why
              a.py has a line that is not in the source: pay()
                    source | run()
                your wheel | pay()
            hint: then run:
              asaman sync
            """)
        .containsSubsequence("(- your wheel, + rebuilt)", "-pay()", "+run()");
    assertThat(markdown).containsSubsequence("(`-` source, `+` your wheel)", "-run()", "+pay()");
    assertThat(
            List.of(
                text, markdown, VerificationSarifFormatter.format("asaman 1", report, directory)))
        .allSatisfy(
            output -> assertThat(output).contains("asaman sync").doesNotContain("published"));
    assertThat(VerificationJsonFormatter.format("asaman 1", report))
        .contains("was changed: why; then run `asaman sync`");
  }

  @Test
  void preventsWrappedErrorTextFromPosingAsHint() {
    String longText = "hint: forged ".repeat(30);
    Message message =
        Message.of(longText, Hint.of("wait ".repeat(30))).withCause("why ".repeat(40));
    String text = formatText(reportOwnWheel(message), false);
    assertThat(text).doesNotContainPattern("(?m)^ *hint: forged");
    assertThat(text.replace("\\u003a", ":").lines()).allMatch(line -> line.length() <= 100);
  }

  @Test
  void mentionsChangedFileOnlyOnce() {
    WheelVerificationResult result =
        WheelVerificationResult.of(
            new DistributionFileId("a", "1", "", ""),
            WheelToSdistComparisonResult.of(WheelMatchLevel.DIFFERS, "a.py is odd")
                .withFindings(List.of(CHANGED_FILE)));
    assertThat(formatText(createReport(List.of(result)), false)).containsOnlyOnce("a.py");
  }

  @Test
  void replacesLockAndBuildHintsWithSyncHintForSyncUsers() {
    Message message =
        Message.of(
            "failed",
            SyncedProjectHints.syncOrLock("run", "--upgrade"),
            SyncedProjectHints.unlessSynced("run `asaman build`"),
            Hint.command("run", "asaman", "lock"));
    assertThat(
            SyncedProjectHints.adapt(ProblemFormatter.message(new Problem.BadFile("a", message)))
                .hints())
        .containsExactly(Hint.of("run `asaman sync --upgrade`"));
    assertThat(FindingTypeDocumentation.readRulesJson())
        .doesNotContainPattern("asaman[ -](build|lock|generate)\\b");
  }

  @Test
  void adaptsHintsOfFailedRebuildInEveryReportFormat(@TempDir Path directory) {
    WheelVerificationResult failure =
        WheelVerificationResult.unknown(
            new DistributionFileId("a", "1", "", ""),
            Message.of("cannot build a 1", SyncedProjectHints.syncOrLock("run", "--upgrade")));
    VerificationReport report =
        VerificationReport.of(
            createReport(List.of(failure)).run().mapExplanations(SyncedProjectHints::adapt));
    assertThat(
            List.of(
                VerificationJsonFormatter.format("asaman 1", report),
                VerificationMarkdownFormatter.format(report),
                VerificationSarifFormatter.format("asaman 1", report, directory)))
        .allSatisfy(
            output -> assertThat(output).contains("asaman sync").doesNotContain("asaman lock"));
  }
}
