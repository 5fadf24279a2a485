package org.asaman.proof.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// An inert file passes by default, and fails for all who ask for more.
class StrictModeFindingsTest {
  private static final DistributionFileId WHEEL =
      new DistributionFileId("demo", "1.0", "demo-1.0-py3-none-any.whl", "0".repeat(64));
  private static final List<VerificationFinding> NOTE =
      List.of(VerificationFinding.of(FindingType.ADDED_FILE, "demo/a.pyi").asNote());

  static Stream<WheelVerificationResult> results() {
    WheelToSdistStageResult rebuilt =
        WheelToSdistStageResult.of(
            Release.parse("demo==1.0"), WheelMatchLevel.REPACKED, List.of(), List.of(), NOTE);
    GitRepositoryCheckResult.Source commit =
        new GitRepositoryCheckResult.Source(
            "x",
            GitRepositoryCheckResult.ClaimedBy.SETTINGS,
            Optional.of("1"),
            Optional.empty(),
            Optional.empty(),
            "");

    return Stream.of(
            WheelVerificationResult.of(WHEEL, new QuickCheckResult(NOTE, List.of(), false)),
            WheelVerificationResult.of(WHEEL, rebuilt),
            // All that a server keeps for its decision.
            WheelVerificationResult.of(
                WHEEL,
                new RebuildCheckResult(
                    rebuilt.result(), "any words", false, true, List.of(), List.of(), List.of())),
            WheelVerificationResult.of(WHEEL, new QuickCheckResult(List.of(), List.of(), false))
                .withSource(
                    new GitRepositoryCheckResult(
                        Optional.of(commit), List.of(), NOTE, List.of(), Optional.empty())))
        .map(WheelVerificationResultJson::write)
        .map(WheelVerificationResultJson::read);
  }

  private static boolean passes(
      WheelVerificationResult wheel, WheelMatchLevel require, boolean strict) {
    return new VerificationPolicy(
            require,
            VerificationConfig.NONE
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, true)
                .withFlagIf(BooleanVerificationSetting.STRICT, strict))
        .decide(List.of(wheel), VerificationCoverage.NONE)
        .passes();
  }

  @ParameterizedTest
  @MethodSource("results")
  void failsOnlyAStrictCheck(WheelVerificationResult wheel) {
    assertThat(passes(wheel, WheelMatchLevel.COMPILED, false)).isTrue();
    assertThat(passes(wheel, WheelMatchLevel.COMPILED, true)).isFalse();
    for (WheelMatchLevel require :
        List.of(WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED, WheelMatchLevel.EQUIVALENT)) {
      assertThat(passes(wheel, require, false)).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'passes with notes; otherwise the same', false",
    "'inert files differ; the same', false",
    "the same, true"
  })
  void anEarlierResultKeepsItsNotes(String summary, boolean passes) {
    String json =
        WheelVerificationResultJson.write(
            WheelVerificationResult.of(
                WHEEL, WheelToSdistStageResult.of(WheelMatchLevel.REPACKED, summary)));
    assertThat(passes(WheelVerificationResultJson.read(json), WheelMatchLevel.COMPILED, true))
        .as("today's words decide nothing")
        .isTrue();
    WheelVerificationResult earlier =
        WheelVerificationResultJson.read(json.replaceFirst("\"noted\" ?: ?false,", ""));
    assertThat(
            passes(
                WheelVerificationResultJson.read(WheelVerificationResultJson.write(earlier)),
                WheelMatchLevel.COMPILED,
                true))
        .isEqualTo(passes);
  }

  @Test
  void aProofWithOtherInstructionsFailsOnlyAStrictCheck() {
    WheelVerificationResult weaker =
        WheelVerificationResult.of(
            WHEEL,
            WheelToSdistStageResult.of(
                WheelMatchLevel.EQUIVALENT,
                "",
                List.of(MismatchOrFailureCause.OTHER_INSTRUCTIONS),
                List.of(),
                List.of()));
    assertThat(passes(weaker, WheelMatchLevel.COMPILED, false)).isTrue();
    assertThat(passes(weaker, WheelMatchLevel.EQUIVALENT, false)).isTrue();
    assertThat(passes(weaker, WheelMatchLevel.COMPILED, true)).isFalse();
    assertThat(
            passes(
                weaker.with(WheelToSdistStageResult.of(WheelMatchLevel.EQUIVALENT, "")),
                WheelMatchLevel.EQUIVALENT,
                true))
        .isTrue();
  }
}
