package org.asaman.proof.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// An inert file passes by default, and fails for all who ask for more.
class NotesTest {
  private static final Artifact WHEEL =
      new Artifact("demo", "1.0", "demo-1.0-py3-none-any.whl", "0".repeat(64));
  private static final List<Finding> NOTE =
      List.of(Finding.of(Rule.ADDED_FILE, "demo/a.pyi", Optional.empty()).asNote());

  static Stream<VerificationResult> results() {
    RebuildOutcome rebuilt =
        RebuildOutcome.of(
            Release.parse("demo==1.0"), Result.REPACKED, false, List.of(), List.of(), NOTE);
    RepositoryOutcome.Source commit =
        new RepositoryOutcome.Source(
            "x",
            RepositoryOutcome.ClaimedBy.SETTINGS,
            Optional.of("1"),
            Optional.empty(),
            Optional.empty(),
            "");
    VerificationResult quick = VerificationResult.of(WHEEL, RebuildOutcome.NOT_RUN);
    return Stream.of(
            quick.with(new ContentOutcome(NOTE, List.of(), false)),
            VerificationResult.of(WHEEL, rebuilt),
            // All that a server keeps for its decision.
            VerificationResult.of(
                WHEEL,
                new RebuildOutcome(
                    rebuilt.result(), rebuilt.summary(), false, List.of(), List.of(), List.of())),
            quick
                .with(new ContentOutcome(List.of(), List.of(), false))
                .with(
                    new RepositoryOutcome(
                        Optional.of(commit), List.of(), NOTE, List.of(), List.of())))
        .map(ResultJson::write)
        .map(ResultJson::read);
  }

  private static boolean passes(VerificationResult wheel, Result require, boolean strict) {
    return new Policy(require, VerifyConfig.NONE.with(true, strict))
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
}
