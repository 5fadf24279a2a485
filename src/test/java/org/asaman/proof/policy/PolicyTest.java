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
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.model.WheelOutcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTest {
  private static final Artifact WHEEL =
      new Artifact("tool", "1.0", "tool-1.0-py3-none-any.whl", "a".repeat(64));

  private static VerificationResult wheel(Result result) {
    return VerificationResult.of(WHEEL, WheelOutcome.of(result, ""));
  }

  private static Policy allowing(Path folder, String result, String sha256) throws IOException {
    Files.writeString(
        folder.resolve("asaman.toml"),
        "[verify]\nallow = [{ package = 'tool==1.0', result = '%s', sha256 = '%s', reason = 'read' }]\n"
            .formatted(result, sha256));
    return Policy.of(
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
      VerificationResultLabel require, Result result, boolean fails) {
    assertThat(
            Policy.of(Optional.ofNullable(require), VerificationConfig.NONE)
                .decide(wheel(result))
                .fails())
        .isEqualTo(fails);
  }

  @Test
  void anExceptionCoversOnlyThePublishedFileThatItNames(@TempDir Path folder) throws IOException {
    VerificationResult differs = wheel(Result.DIFFERS);
    Policy policy = allowing(folder, "differs", WHEEL.sha256());
    assertThat(policy.decide(differs).wheel().ruling()).isEqualTo(Ruling.ALLOWED);
    assertThat(
            policy
                .decide(differs.with(Publication.NOT_ASKED.with(Publication.Status.ALTERED)))
                .wheel()
                .ruling())
        .isEqualTo(Ruling.FAILS);
    assertThat(allowing(folder, "differs", "b".repeat(64)).decide(differs).wheel().ruling())
        .isEqualTo(Ruling.FAILS);
  }

  @Test
  void oneRebuildIsNoQuorumOfTwo() {
    VerificationResult alone =
        wheel(Result.MATCH).countedWith(new Votes(2, Result.COMPILED, List.of()));
    assertThat(Policy.of(Optional.empty(), VerificationConfig.NONE).decide(alone).wheel().ruling())
        .isEqualTo(Ruling.UNCONFIRMED);
  }

  @Test
  void whatWasNotRunFailsUnlessThereIsNoWheel() {
    Policy policy = Policy.of(Optional.empty(), VerificationConfig.NONE);
    assertThat(Cause.values())
        .filteredOn(cause ->
            !policy
                .decide(
                    VerificationResult.of(
                        WHEEL, new NotRun("", List.of(cause), List.of(), List.of())))
                .fails())
        .containsExactly(Cause.NO_WHEEL);
  }

  @Test
  void anAlteredFileCannotBeAccepted() {
    Policy policy = Policy.of(Optional.empty(), VerificationConfig.NONE);
    assertThat(policy.decide(wheel(Result.DIFFERS)).wheel().review().open()).hasSize(1);
    assertThat(
            policy
                .decide(wheel(Result.DIFFERS).with(Publication.Status.ALTERED))
                .wheel()
                .review()
                .open())
        .isEmpty();
  }
}
