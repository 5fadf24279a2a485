package org.asaman.proof.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.policy.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// An inert file passes by default, and fails for all who ask for more.
class NotesTest {
  private static final Artifact WHEEL =
      new Artifact("demo", "1.0", "demo-1.0-py3-none-any.whl", "0".repeat(64));
  private static final List<Finding> NOTE =
      List.of(Finding.of(Rule.ADDED_FILE, "demo/a.pyi").asNote());

  static Stream<VerificationResult> results() {
    WheelOutcome rebuilt =
        WheelOutcome.of(Release.parse("demo==1.0"), Result.REPACKED, List.of(), List.of(), NOTE);
    RepositoryOutcome.Source commit =
        new RepositoryOutcome.Source(
            "x",
            RepositoryOutcome.ClaimedBy.SETTINGS,
            Optional.of("1"),
            Optional.empty(),
            Optional.empty(),
            "");

    return Stream.of(
            VerificationResult.of(WHEEL, new Screening(NOTE, List.of(), false)),
            VerificationResult.of(WHEEL, rebuilt),
            // All that a server keeps for its decision.
            VerificationResult.of(
                WHEEL,
                new RebuildOutcome(
                    rebuilt.result(), "any words", false, true, List.of(), List.of(), List.of())),
            VerificationResult.of(WHEEL, new Screening(List.of(), List.of(), false))
                .withSource(
                    new RepositoryOutcome(
                        Optional.of(commit), List.of(), NOTE, List.of(), Optional.empty())))
        .map(ResultJson::write)
        .map(ResultJson::read);
  }

  private static boolean passes(VerificationResult wheel, Result require, boolean strict) {
    return new Policy(
            require,
            VerificationConfig.NONE
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, true)
                .withFlagIf(BooleanVerificationSetting.STRICT, strict))
        .decide(List.of(wheel), Coverage.NONE)
        .passes();
  }

  @ParameterizedTest
  @MethodSource("results")
  void failsOnlyAStrictCheck(VerificationResult wheel) {
    assertThat(passes(wheel, Result.COMPILED, false)).isTrue();
    assertThat(passes(wheel, Result.COMPILED, true)).isFalse();
    for (Result require : List.of(Result.MATCH, Result.REPACKED, Result.EQUIVALENT)) {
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
        ResultJson.write(VerificationResult.of(WHEEL, WheelOutcome.of(Result.REPACKED, summary)));
    assertThat(passes(ResultJson.read(json), Result.COMPILED, true))
        .as("today's words decide nothing")
        .isTrue();
    VerificationResult earlier = ResultJson.read(json.replaceFirst("\"noted\" ?: ?false,", ""));
    assertThat(passes(ResultJson.read(ResultJson.write(earlier)), Result.COMPILED, true))
        .isEqualTo(passes);
  }

  @Test
  void aProofWithOtherInstructionsFailsOnlyAStrictCheck() {
    VerificationResult weaker =
        VerificationResult.of(
            WHEEL,
            WheelOutcome.of(
                Result.EQUIVALENT, "", List.of(Cause.OTHER_INSTRUCTIONS), List.of(), List.of()));
    assertThat(passes(weaker, Result.COMPILED, false)).isTrue();
    assertThat(passes(weaker, Result.EQUIVALENT, false)).isTrue();
    assertThat(passes(weaker, Result.COMPILED, true)).isFalse();
    assertThat(passes(weaker.with(WheelOutcome.of(Result.EQUIVALENT, "")), Result.EQUIVALENT, true))
        .isTrue();
  }
}
