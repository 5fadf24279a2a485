package org.asaman.check.result.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.files.SettingsFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerificationPolicyTest {
  private static final DistributionFileId WHEEL =
      new DistributionFileId("tool", "1.0", "tool-1.0-py3-none-any.whl", "a".repeat(64));

  private static WheelVerificationResult createResult(WheelMatchLevel result) {
    return WheelVerificationResult.of(WHEEL, WheelToSdistComparisonResult.of(result, ""));
  }

  private static VerificationPolicy createPolicyWithAllowEntry(
      Path directory, String result, String sha256) throws IOException {
    Files.writeString(
        directory.resolve("asaman.toml"),
        "[verify]\nallow = [{ package = 'tool==1.0', result = '%s', sha256 = '%s', reason = 'read' }]\n"
            .formatted(result, sha256));
    return VerificationPolicy.of(
        Optional.empty(), SettingsFiles.beside(directory.resolve("requirements.txt")).verify());
  }

  @ParameterizedTest
  @CsvSource({
    "MATCH, MATCH, false",
    "MATCH, REPACKED, true",
    "REPACKED, COMPILED, true",
    ", COMPILED, false",
    ", DIFFERS, true",
    ", UNKNOWN, true"
  })
  void enforcesMinimumSimilarityBetweenWheelAndRebuild(
      VerificationResultLabel requiredLevel, WheelMatchLevel result, boolean expectFailure) {
    assertThat(
            VerificationPolicy.of(Optional.ofNullable(requiredLevel), VerificationConfig.NONE)
                .evaluate(createResult(result))
                .fails())
        .isEqualTo(expectFailure);
  }

  @Test
  void acceptsAllowlistedWheelOnlyIfHashMatches(@TempDir Path directory) throws IOException {
    WheelVerificationResult differingWheel = createResult(WheelMatchLevel.DIFFERS);
    VerificationPolicy policy = createPolicyWithAllowEntry(directory, "differs", WHEEL.sha256());
    assertThat(policy.evaluate(differingWheel).wheelDecision().status())
        .isEqualTo(PolicyDecisionStatus.ALLOWED);
    assertThat(
            policy
                .evaluate(
                    differingWheel.withPublication(
                        WheelPublicationInfo.INDEX_NOT_QUERIED.withStatus(
                            WheelPublicationInfo.Status.ALTERED)))
                .wheelDecision()
                .status())
        .isEqualTo(PolicyDecisionStatus.FAILS);
    assertThat(
            createPolicyWithAllowEntry(directory, "differs", "b".repeat(64))
                .evaluate(differingWheel)
                .wheelDecision()
                .status())
        .isEqualTo(PolicyDecisionStatus.FAILS);
  }

  @Test
  void appliesAllowlistEntryEvenIfOtherViolationsRemain(@TempDir Path directory)
      throws IOException {
    VerificationConfig config =
        createPolicyWithAllowEntry(directory, "differs", WHEEL.sha256())
            .config()
            .withFlagIf(BooleanVerificationSetting.STRICT, true);
    WheelVerificationResult wheel =
        createResult(WheelMatchLevel.DIFFERS)
            .mapFindings(_ -> List.of(VerificationFinding.of(FindingType.ADDED_FILE, "old.py")))
            .withPublication(
                WheelPublicationInfo.INDEX_NOT_QUERIED.withYankReasonAndCapabilities(
                    Optional.empty(),
                    List.of(VerificationFinding.of(FindingType.NEW_IN_UPDATE, "a.pth"))));
    VerificationPolicyDecision<?> decision =
        VerificationPolicy.of(Optional.empty(), config).evaluate(wheel).wheelDecision();
    assertThat(decision.fails()).isTrue();
    assertThat(decision.allowEntries()).isEqualTo(config.allow());
    assertThat(decision.remainingResult().findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"a, false", "b, false", "c, true"})
  void acceptsUpdateFindingByItsNewOrItsLegacyHash(
      String acceptedDigit, boolean fails, @TempDir Path directory) throws IOException {
    Files.writeString(
        directory.resolve("asaman-accepted.toml"),
        """
        version = 1
        [[accepted.tool]]
        check = "update"
        path = "a.pth"
        sha256 = "%s"
        source = "nothing"
        reason = "read"
        """
            .formatted(acceptedDigit.repeat(64)));
    VerificationFinding finding =
        VerificationFinding.of(FindingType.NEW_IN_UPDATE, "a.pth")
            .withFingerprint(
                new FindingFingerprint("a.pth", "a".repeat(64), "", Optional.of("b".repeat(64))));
    WheelVerificationResult wheel =
        createResult(WheelMatchLevel.MATCH)
            .withPublication(
                WheelPublicationInfo.INDEX_NOT_QUERIED.withYankReasonAndCapabilities(
                    Optional.empty(), List.of(finding)));
    VerificationConfig config =
        SettingsFiles.withWaivers(directory.resolve("requirements.txt"))
            .verify()
            .withFlagIf(BooleanVerificationSetting.STRICT, true);
    VerificationPolicy policy = VerificationPolicy.of(Optional.empty(), config);
    assertThat(policy.evaluate(wheel).wheelDecision().fails()).isEqualTo(fails);
  }

  @Test
  void ignoresAllowEntryForUnknownResultIfTrustedBuilderDisputesWheel(@TempDir Path directory)
      throws IOException {
    VerificationPolicy policy = createPolicyWithAllowEntry(directory, "unknown", WHEEL.sha256());
    WheelVerificationResult uncheckedWheel =
        WheelVerificationResult.unknown(WHEEL, "the build failed");
    TrustedBuilderResults.BuilderResult dispute =
        new TrustedBuilderResults.BuilderResult(
            "builder",
            Optional.of(WheelMatchLevel.DIFFERS),
            "adds marker.py",
            Optional.empty(),
            Optional.empty(),
            List.of(),
            /* refused= */ false);
    WheelVerificationResult disputedWheel =
        uncheckedWheel.withBuilderResults(
            new TrustedBuilderResults(2, WheelMatchLevel.COMPILED, List.of(dispute)));

    assertThat(policy.evaluate(uncheckedWheel).wheelDecision().status())
        .isEqualTo(PolicyDecisionStatus.ALLOWED);
    assertThat(policy.evaluate(disputedWheel).fails()).isTrue();
  }

  @Test
  void doesNotAcceptOneRebuildWhenPolicyRequiresTwo() {
    WheelVerificationResult locallyRebuiltWheel =
        createResult(WheelMatchLevel.MATCH)
            .withBuilderAndLocalResults(
                new TrustedBuilderResults(2, WheelMatchLevel.COMPILED, List.of()));
    assertThat(
            VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE)
                .evaluate(locallyRebuiltWheel)
                .wheelDecision()
                .status())
        .isEqualTo(PolicyDecisionStatus.UNCONFIRMED);
  }

  @Test
  void rejectsWheelThatCouldNotBeChecked() {
    VerificationPolicy policy = VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);
    assertThat(VerificationResultCause.values())
        .filteredOn(cause ->
            !policy
                .evaluate(
                    WheelVerificationResult.of(
                        WHEEL,
                        WheelToSdistComparisonResult.of(
                            WheelMatchLevel.UNKNOWN, "", List.of(cause), List.of(), List.of())))
                .fails())
        .containsExactly(VerificationResultCause.NO_WHEEL);
  }

  @Test
  void doesNotSuggestAllowlistingWheelAlteredAfterPublication() {
    VerificationPolicy policy = VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);
    assertThat(policy.evaluate(createResult(WheelMatchLevel.DIFFERS)).wheelDecision().acceptable())
        .hasSize(1);
    assertThat(
            policy
                .evaluate(
                    createResult(WheelMatchLevel.DIFFERS)
                        .withPublicationStatus(WheelPublicationInfo.Status.ALTERED))
                .wheelDecision()
                .acceptable())
        .isEmpty();
  }
}
