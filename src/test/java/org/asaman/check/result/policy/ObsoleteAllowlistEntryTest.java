package org.asaman.check.result.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObsoleteAllowlistEntryTest {
  private static final WheelVerificationResult QUICK_CHECKED_WHEEL =
      WheelVerificationResult.of(
          new DistributionFileId("a-b", "2", "a_b-2-py3-none-any.whl", "00"),
          new QuickVerificationResult(List.of(), List.of(), false));

  @ParameterizedTest
  @CsvSource({
    "a-b==2, DIFFERS, true, uv.lock, other, OTHER_RESULT",
    "a-b==2, UNEXPLAINED, false, uv.lock, other, OTHER_RESULT",
    "a-b==2, DIFFERS, false, uv.lock, other, ''",
    "a-b==2, UNKNOWN, false, uv.lock, other, ''",
    "a-b==2, DIFFERS, true, uv.lock, a_b-2-py3-none-win32.whl, ''",
    "a-b==1, DIFFERS, false, uv.lock, a_b-2-py3-none-win32.whl, OTHER_VERSION",
    "a-b==1, DIFFERS, true, uv.lock, A_b 1, ''",
    "a-b==1, DIFFERS, true, '', other, ''",
    "gone==1, DIFFERS, false, uv.lock, other, REMOVED",
    "gone==1, DIFFERS, true, uv.lock, gone==1, ''",
    "gone==1, DIFFERS, true, requirements.txt, other, ''"
  })
  void reportsAllowlistEntryThatIsNoLongerNeeded(
      String requirement,
      VerificationResultLabel result,
      boolean wasRebuilt,
      String inputFile,
      String skippedItem,
      String expectedReason) {
    Release release = Release.parse(requirement);
    WheelVerificationResult wheel =
        wasRebuilt
            ? QUICK_CHECKED_WHEEL.withWheelComparison(
                WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""))
            : QUICK_CHECKED_WHEEL;
    VerificationRunResult run =
        new VerificationRunResult(
            List.of(
                VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE).evaluate(wheel)),
            new VerificationScope(
                Optional.empty(),
                List.of(
                    new VerificationScope.SkippedItem(
                        VerificationScope.SkipReason.MARKER, skippedItem)),
                List.of(),
                false));
    VerificationConfig.AllowEntry allowEntry =
        new VerificationConfig.AllowEntry(
            release.name(),
            Optional.of(release.version()),
            result,
            Optional.empty(),
            "read it",
            List.of());
    assertThat(
            ObsoleteAllowlistEntry.checkUnusedEntry(
                    allowEntry, run, inputFile.isEmpty() ? List.of() : List.of(Path.of(inputFile)))
                .map(obsoleteEntry -> obsoleteEntry.reason().name())
                .orElse(""))
        .isEqualTo(expectedReason);
  }

  @Test
  void treatsEntryAsNeededWhileWheelDiffersFromSdist() {
    WheelVerificationResult wheel =
        QUICK_CHECKED_WHEEL
            .withWheelComparison(WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""))
            .withQuickCheck(
                Optional.of(
                    new QuickVerificationResult(
                        List.of(VerificationFinding.of(FindingType.ADDED_FILE, "made.py")),
                        List.of(),
                        false)));
    VerificationRunResult run =
        new VerificationRunResult(
            List.of(
                VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE).evaluate(wheel)),
            VerificationScope.NONE);
    Release release = Release.parse("a-b==2");
    assertThat(List.of(VerificationResultLabel.DIFFERS, VerificationResultLabel.UNEXPLAINED))
        .allSatisfy(result ->
            assertThat(
                    ObsoleteAllowlistEntry.checkUnusedEntry(
                        new VerificationConfig.AllowEntry(
                            release.name(),
                            Optional.of(release.version()),
                            result,
                            Optional.empty(),
                            "read it",
                            List.of()),
                        run,
                        List.of()))
                .isEmpty());
  }
}
