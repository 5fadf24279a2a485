package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.policy.Acceptance;
import org.asaman.proof.policy.Policy;
import org.asaman.proof.policy.Verification;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Whatever fails either passes once it is accepted, or is named with what to do.
final class WayForwardTest {
  private static final Artifact WHEEL =
      Artifact.of(WheelName.parse("tool-1.0-py3-none-any.whl"), "a".repeat(64));
  private static final VerificationResult TRACED =
      VerificationResult.of(WHEEL, new Screening(List.of(), List.of(), false));
  private static final RepositoryOutcome.Compared SDIST =
      new RepositoryOutcome.Compared("tool-1.0.tar.gz", "b".repeat(64));

  private static Verification decide(VerificationResult result, List<AcceptedFinding> accepted) {
    return new Policy(
            Result.COMPILED,
            VerificationConfig.NONE
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, true)
                .withFlagIf(BooleanVerificationSetting.STRICT, true)
                .withAcceptedFindings(accepted))
        .decide(List.of(result), Coverage.NONE);
  }

  private static String leftAfterAccept(VerificationResult result) {
    Verification after =
        decide(
            result,
            Acceptance.open(decide(result, List.of()).entries()).stream()
                .map(one -> one.accept(ProjectName.of("tool"), "read"))
                .toList());
    List<String> lines = WayForward.of(Report.of(after));
    assertThat(lines.isEmpty()).isEqualTo(after.passes());
    return String.join("\n", lines);
  }

  @ParameterizedTest
  @EnumSource(Rule.class)
  void everyRuleCanBeAcceptedButInAnAlteredFile(Rule rule) {
    List<Finding> found = List.of(Finding.of(rule, "tool.py").asNote().counted());
    assertThat(
            leftAfterAccept(VerificationResult.of(WHEEL, new Screening(found, List.of(), false))))
        .isEmpty();
    VerificationResult rebuilt =
        VerificationResult.of(
            WHEEL, WheelOutcome.of(Result.DIFFERS, "", List.of(), List.of(), found));
    assertThat(leftAfterAccept(rebuilt)).isEmpty();
    assertThat(leftAfterAccept(rebuilt.with(Publication.Status.ALTERED)))
        .contains("cannot accept tool 1.0", "install it again");
  }

  @ParameterizedTest
  @EnumSource(Cause.class)
  void everyCauseHasAWayForward(Cause cause) {
    assertThat(
            leftAfterAccept(
                VerificationResult.of(WHEEL, new NotRun("", List.of(cause), List.of(), List.of()))))
        .matches(
            switch (cause) {
              case NO_ANSWER -> ".*run again";
              case QUARANTINED -> ".*remove it.*";
              case NOT_IN_INDEX -> ".*configure its index.*";
              case OTHER_INPUTS -> ".*build it again with asaman sync or asaman build";
              case CHANGED, NOT_IN_PLAN -> ".*find out who changed it.*";
              case OLD_PYTHON -> ".*older Python.*";
              case UNREADABLE -> ".*package = \"tool==1.0\", result = \"unknown\".*";
              default -> "";
            });
  }

  @ParameterizedTest
  @EnumSource(RepositoryOutcome.Reason.class)
  void soHasEveryObstacleOfARepository(RepositoryOutcome.Reason reason) {
    RepositoryOutcome stopped = RepositoryOutcome.stopped(reason, "");
    assertThat(leftAfterAccept(TRACED.withSource(stopped.about(SDIST))))
        .matches(stopped.isTemporary() ? ".*run again" : "");
    assertThat(leftAfterAccept(TRACED.withSource(stopped)))
        .contains(stopped.isTemporary() ? "run again" : "result = \"repository-");
  }
}
