package org.asaman.rebuild.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that a harmless difference, such as an added `.pyi` file, passes by default but fails in
/// strict mode or when a closer match is required.
class StrictVerificationModeTest {
  private static final DistributionFileId WHEEL =
      new DistributionFileId("demo", "1.0", "demo-1.0-py3-none-any.whl", "0".repeat(64));
  private static final List<VerificationFinding> INFORMATIONAL_FINDINGS =
      List.of(VerificationFinding.of(FindingType.ADDED_FILE, "demo/a.pyi").asMinor());

  static Stream<WheelVerificationResult> resultsWithMinorFindings() {
    WheelToSdistComparisonResult rebuildResult =
        WheelToSdistComparisonResult.of(
            WheelMatchLevel.REPACKED, List.of(), List.of(), INFORMATIONAL_FINDINGS);
    GitRepositoryCheckResult.SourceRevision commit =
        new GitRepositoryCheckResult.SourceRevision(
            "x",
            GitRepositoryCheckResult.RepositoryUrlSource.SETTINGS,
            Optional.of("1"),
            Optional.empty(),
            Optional.empty(),
            "");

    return Stream.of(
            WheelVerificationResult.of(
                WHEEL, new QuickVerificationResult(INFORMATIONAL_FINDINGS, List.of(), false)),
            WheelVerificationResult.of(WHEEL, rebuildResult),
            // A result as the server stores it: a flag says that there were notes, but the findings
            // are omitted.
            WheelVerificationResult.of(
                WHEEL,
                new RebuildCheckResult(
                    rebuildResult.matchLevel(),
                    "any words",
                    false,
                    true,
                    List.of(),
                    List.of(),
                    List.of(),
                    Optional.empty())),
            WheelVerificationResult.of(
                    WHEEL, new QuickVerificationResult(List.of(), List.of(), false))
                .withCommitComparison(
                    new GitRepositoryCheckResult(
                        Optional.of(commit),
                        List.of(),
                        INFORMATIONAL_FINDINGS,
                        List.of(),
                        Optional.empty())))
        .map(WheelVerificationResultJson::serialize)
        .map(WheelVerificationResultJson::deserialize);
  }

  private static boolean passesPolicy(
      WheelVerificationResult wheel, WheelMatchLevel requiredLevel, boolean strict) {
    return new VerificationPolicy(
            requiredLevel,
            VerificationConfig.NONE
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, true)
                .withFlagIf(BooleanVerificationSetting.STRICT, strict))
        .evaluate(List.of(wheel), VerificationScope.NONE)
        .passes();
  }

  @ParameterizedTest
  @MethodSource("resultsWithMinorFindings")
  void rejectsEvenHarmlessDifferencesInStrictMode(WheelVerificationResult wheel) {
    assertThat(passesPolicy(wheel, WheelMatchLevel.COMPILED, false)).isTrue();
    assertThat(passesPolicy(wheel, WheelMatchLevel.COMPILED, true)).isFalse();
    for (WheelMatchLevel requiredLevel :
        List.of(WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED, WheelMatchLevel.EQUIVALENT)) {
      assertThat(passesPolicy(wheel, requiredLevel, false)).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'passes with notes; otherwise the same', false",
    "'inert files differ; the same', false",
    "the same, true"
  })
  void appliesStrictModeToResultsSavedInOldJsonFormat(String summary, boolean expectPass) {
    String json =
        WheelVerificationResultJson.serialize(
            WheelVerificationResult.of(
                WHEEL, WheelToSdistComparisonResult.of(WheelMatchLevel.REPACKED, summary)));
    assertThat(
            passesPolicy(
                WheelVerificationResultJson.deserialize(json), WheelMatchLevel.COMPILED, true))
        .as("today's words decide nothing")
        .isTrue();
    WheelVerificationResult legacyResult =
        WheelVerificationResultJson.deserialize(json.replaceFirst("\"noted\" ?: ?false,", ""));
    assertThat(
            passesPolicy(
                WheelVerificationResultJson.deserialize(
                    WheelVerificationResultJson.serialize(legacyResult)),
                WheelMatchLevel.COMPILED,
                true))
        .isEqualTo(expectPass);
  }

  @Test
  void requiresIdenticalMachineInstructionsInStrictMode() {
    WheelVerificationResult resultWithChangedInstructions =
        WheelVerificationResult.of(
            WHEEL,
            WheelToSdistComparisonResult.of(
                WheelMatchLevel.EQUIVALENT,
                "",
                List.of(VerificationResultCause.OTHER_INSTRUCTIONS),
                List.of(),
                List.of()));
    assertThat(passesPolicy(resultWithChangedInstructions, WheelMatchLevel.COMPILED, false))
        .isTrue();
    assertThat(passesPolicy(resultWithChangedInstructions, WheelMatchLevel.EQUIVALENT, false))
        .isTrue();
    assertThat(passesPolicy(resultWithChangedInstructions, WheelMatchLevel.COMPILED, true))
        .isFalse();
    assertThat(
            passesPolicy(
                resultWithChangedInstructions.withWheelComparison(
                    WheelToSdistComparisonResult.of(WheelMatchLevel.EQUIVALENT, "")),
                WheelMatchLevel.EQUIVALENT,
                true))
        .isTrue();
  }
}
