package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that every verification failure can either be accepted with `--accept`, or comes with a
/// hint on how to fix it.
final class VerificationFixSuggesterTest {
  private static final DistributionFileId WHEEL =
      DistributionFileId.of(WheelName.parse("tool-1.0-py3-none-any.whl"), "a".repeat(64));
  private static final WheelVerificationResult PASSING_QUICK_CHECK =
      WheelVerificationResult.of(WHEEL, new QuickVerificationResult(List.of(), List.of(), false));
  private static final GitRepositoryCheckResult.ComparedFile SDIST =
      new GitRepositoryCheckResult.ComparedFile("tool-1.0.tar.gz", "b".repeat(64));

  private static VerificationRunResult applyStrictPolicy(
      WheelVerificationResult result, List<AcceptedFinding> acceptedFindings) {
    return new VerificationPolicy(
            WheelMatchLevel.COMPILED,
            VerificationConfig.NONE
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, true)
                .withFlagIf(BooleanVerificationSetting.STRICT, true)
                .withAcceptedFindings(acceptedFindings))
        .evaluate(List.of(result), VerificationScope.NONE);
  }

  private static String getHintsAfterAcceptingAll(WheelVerificationResult result) {
    VerificationRunResult resultAfterAccept =
        applyStrictPolicy(
            result,
            AcceptedFindingsUpdatePlanner.acceptAll(
                ProjectName.of("tool"),
                AcceptedFindingsUpdatePlanner.findAcceptable(
                    applyStrictPolicy(result, List.of()).evaluatedWheels()),
                "read"));
    List<String> lines =
        VerificationFixSuggester.createWarnings(VerificationReport.of(resultAfterAccept)).stream()
            .map(Message::oneLine)
            .toList();
    assertThat(lines.isEmpty()).isEqualTo(resultAfterAccept.passes());
    return String.join("\n", lines);
  }

  @ParameterizedTest
  @EnumSource(FindingType.class)
  void suggestsNoFixForFindingThatUserHasAccepted(FindingType findingType) {
    List<VerificationFinding> findings =
        List.of(VerificationFinding.of(findingType, "tool.py").asMinor().escalateMinor());
    assertThat(
            getHintsAfterAcceptingAll(
                WheelVerificationResult.of(
                    WHEEL, new QuickVerificationResult(findings, List.of(), false))))
        .isEmpty();
    WheelVerificationResult rebuildResult =
        WheelVerificationResult.of(
            WHEEL,
            WheelToSdistComparisonResult.of(
                WheelMatchLevel.DIFFERS, "", List.of(), List.of(), findings));
    assertThat(getHintsAfterAcceptingAll(rebuildResult)).isEmpty();
    assertThat(
            getHintsAfterAcceptingAll(
                rebuildResult.withPublicationStatus(WheelPublicationInfo.Status.ALTERED)))
        .contains("cannot accept tool 1.0", "install it again");
  }

  @ParameterizedTest
  @EnumSource(VerificationResultCause.class)
  void suggestsFixForEveryFailureThatCannotBeIgnored(VerificationResultCause cause) {
    assertThat(
            getHintsAfterAcceptingAll(
                WheelVerificationResult.of(
                    WHEEL,
                    WheelToSdistComparisonResult.of(
                        WheelMatchLevel.UNKNOWN, "", List.of(cause), List.of(), List.of()))))
        .matches(
            switch (cause) {
              case NO_ANSWER -> ".*run again";
              case QUARANTINED -> ".*remove it.*";
              case NOT_IN_INDEX -> ".*configure its index.*";
              case OTHER_INPUTS -> ".*build it again";
              case CHANGED, NOT_IN_PLAN -> ".*find out who changed it.*";
              case OLD_PYTHON -> ".*older Python.*";
              case UNREADABLE ->
                  ".*package = \"tool==1.0\", reason = \"WHY\", result = \"unknown\".*";
              default -> "";
            });
  }

  @ParameterizedTest
  @EnumSource(GitRepositoryCheckResult.ProblemReason.class)
  void givesHintForEveryRepositoryCheckFailure(GitRepositoryCheckResult.ProblemReason reason) {
    GitRepositoryCheckResult failedCheck = GitRepositoryCheckResult.ofEarlyFailure(reason, "");
    assertThat(
            getHintsAfterAcceptingAll(
                PASSING_QUICK_CHECK.withCommitComparison(failedCheck.withComparedFile(SDIST))))
        .matches(failedCheck.isTransientFailure() ? ".*run again" : "");
    assertThat(getHintsAfterAcceptingAll(PASSING_QUICK_CHECK.withCommitComparison(failedCheck)))
        .contains(failedCheck.isTransientFailure() ? "run again" : "result = \"repository-");
  }
}
