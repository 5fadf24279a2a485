package org.asaman.proof.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.store.Owners;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTest {
  private static final Artifact WHEEL =
      new Artifact("tool", "1.0", "tool-1.0-py3-none-any.whl", "a".repeat(64));

  private static VerificationResult wheel(Result result) {
    return VerificationResult.of(
        WHEEL, new RebuildOutcome(result, "", false, List.of(), List.of(), List.of()));
  }

  private static Policy allowing(Path folder, String result, String sha256) throws IOException {
    Files.writeString(
        folder.resolve("asaman.toml"),
        "[verify]\nallow = [{ package = 'tool==1.0', result = '%s', sha256 = '%s', reason = 'read' }]\n"
            .formatted(result, sha256));
    return Policy.of(
        Optional.empty(), Owners.settings(folder.resolve("requirements.txt")).verify());
  }

  @ParameterizedTest
  @CsvSource({
    "match, MATCH, false",
    "match, REPACKED, true",
    "repacked, COMPILED, true",
    ", COMPILED, false",
    ", DIFFERS, true",
    ", UNKNOWN, true"
  })
  void aResultWorseThanRequiredFails(String require, Result result, boolean fails) {
    assertThat(
            Policy.of(Optional.ofNullable(require), VerifyConfig.NONE)
                .decide(wheel(result))
                .isFailure())
        .isEqualTo(fails);
  }

  @Test
  void anExceptionCoversOnlyThePublishedFileThatItNames(@TempDir Path folder) throws IOException {
    VerificationResult differs = wheel(Result.DIFFERS);
    Policy policy = allowing(folder, "differs", WHEEL.sha256());
    assertThat(policy.decide(differs)).isInstanceOf(Decision.Allowed.class);
    assertThat(policy.decide(differs.with(Publication.NOT_ASKED.with(Publication.Status.ALTERED))))
        .isEqualTo(new Decision.Fails(false));
    assertThat(allowing(folder, "differs", "b".repeat(64)).decide(differs))
        .isEqualTo(new Decision.Fails(true));
  }

  @Test
  void oneRebuildIsNoQuorumOfTwo() {
    VerificationResult alone =
        wheel(Result.MATCH).countedWith(new Votes(2, Result.COMPILED, List.of()));
    assertThat(Policy.of(Optional.empty(), VerifyConfig.NONE).decide(alone))
        .isEqualTo(new Decision.Unconfirmed());
  }
}
