package org.asaman.proof.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerificationPolicyTest {
  private static final DistributionFileId WHEEL =
      new DistributionFileId("tool", "1.0", "tool-1.0-py3-none-any.whl", "a".repeat(64));

  private static WheelVerificationResult wheel(WheelMatchLevel result) {
    return WheelVerificationResult.of(WHEEL, WheelToSdistStageResult.of(result, ""));
  }

  private static VerificationPolicy allowing(Path folder, String result, String sha256)
      throws IOException {
    Files.writeString(
        folder.resolve("asaman.toml"),
        "[verify]\nallow = [{ package = 'tool==1.0', result = '%s', sha256 = '%s', reason = 'read' }]\n"
            .formatted(result, sha256));
    return VerificationPolicy.of(
        Optional.empty(),
        UnixFileOwnership.readConfigBeside(folder.resolve("requirements.txt")).verify());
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
  void aResultWorseThanRequiredFails(
      VerificationResultLabel require, WheelMatchLevel result, boolean fails) {
    assertThat(
            VerificationPolicy.of(Optional.ofNullable(require), VerificationConfig.NONE)
                .decide(wheel(result))
                .fails())
        .isEqualTo(fails);
  }

  @Test
  void anExceptionCoversOnlyThePublishedFileThatItNames(@TempDir Path folder) throws IOException {
    WheelVerificationResult differs = wheel(WheelMatchLevel.DIFFERS);
    VerificationPolicy policy = allowing(folder, "differs", WHEEL.sha256());
    assertThat(policy.decide(differs).wheel().ruling()).isEqualTo(PolicyDecisionStatus.ALLOWED);
    assertThat(
            policy
                .decide(
                    differs.with(
                        WheelPublicationInfo.NOT_ASKED.with(WheelPublicationInfo.Status.ALTERED)))
                .wheel()
                .ruling())
        .isEqualTo(PolicyDecisionStatus.FAILS);
    assertThat(allowing(folder, "differs", "b".repeat(64)).decide(differs).wheel().ruling())
        .isEqualTo(PolicyDecisionStatus.FAILS);
  }

  @Test
  void oneRebuildIsNoQuorumOfTwo() {
    WheelVerificationResult alone =
        wheel(WheelMatchLevel.MATCH)
            .countedWith(new TrustedBuilderVotes(2, WheelMatchLevel.COMPILED, List.of()));
    assertThat(
            VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE)
                .decide(alone)
                .wheel()
                .ruling())
        .isEqualTo(PolicyDecisionStatus.UNCONFIRMED);
  }

  @Test
  void whatWasNotRunFailsUnlessThereIsNoWheel() {
    VerificationPolicy policy = VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);
    assertThat(MismatchOrFailureCause.values())
        .filteredOn(cause ->
            !policy
                .decide(
                    WheelVerificationResult.of(
                        WHEEL, new CheckNotRunResult("", List.of(cause), List.of(), List.of())))
                .fails())
        .containsExactly(MismatchOrFailureCause.NO_WHEEL);
  }

  @Test
  void anAlteredFileCannotBeAccepted() {
    VerificationPolicy policy = VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);
    assertThat(policy.decide(wheel(WheelMatchLevel.DIFFERS)).wheel().review().open()).hasSize(1);
    assertThat(
            policy
                .decide(wheel(WheelMatchLevel.DIFFERS).with(WheelPublicationInfo.Status.ALTERED))
                .wheel()
                .review()
                .open())
        .isEmpty();
  }
}
