package org.asaman.proof.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleExceptionTest {
  private static final VerificationResult TRACED =
      VerificationResult.of(
          new Artifact("a-b", "2", "a_b-2-py3-none-any.whl", "00"),
          new Screening(List.of(), List.of(), false));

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
  void warnsOnlyOnEvidence(
      String pin,
      VerificationResultLabel result,
      boolean rebuilt,
      String input,
      String leftOut,
      String why) {
    Release release = Release.parse(pin);
    VerificationResult wheel = rebuilt ? TRACED.with(WheelOutcome.of(Result.MATCH, "")) : TRACED;
    Verification run =
        new Verification(
            List.of(Policy.of(Optional.empty(), VerificationConfig.NONE).decide(wheel)),
            new Coverage(
                Optional.empty(),
                List.of(new Coverage.LeftOut(Coverage.Reason.MARKER, leftOut)),
                List.of(),
                false));
    VerificationConfig.AllowEntry exception =
        new VerificationConfig.AllowEntry(
            release.name(),
            Optional.of(release.version()),
            result,
            Optional.empty(),
            "read it",
            List.of());
    assertThat(
            StaleException.of(exception, run, input.isEmpty() ? List.of() : List.of(Path.of(input)))
                .map(stale -> stale.why().name())
                .orElse(""))
        .isEqualTo(why);
  }

  @Test
  void keepsWhatQuickRunsStillNeed() {
    VerificationResult wheel =
        TRACED
            .with(WheelOutcome.of(Result.MATCH, ""))
            .withScreening(
                Optional.of(
                    new Screening(
                        List.of(Finding.of(Rule.ADDED_FILE, "made.py")), List.of(), false)));
    Verification run =
        new Verification(
            List.of(Policy.of(Optional.empty(), VerificationConfig.NONE).decide(wheel)),
            Coverage.NONE);
    Release release = Release.parse("a-b==2");
    assertThat(List.of(VerificationResultLabel.DIFFERS, VerificationResultLabel.UNEXPLAINED))
        .allSatisfy(result ->
            assertThat(
                    StaleException.of(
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
