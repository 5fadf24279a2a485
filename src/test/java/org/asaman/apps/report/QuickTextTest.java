package org.asaman.apps.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.compare.TextLines;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Policy;
import org.asaman.proof.policy.Verification;
import org.junit.jupiter.api.Test;

class QuickTextTest {
  private static DecidedWheel wheel(int number, String code) {
    Finding finding =
        Finding.of(Rule.ADDED_FILE, "old.py")
            .showing(Optional.of(new Excerpt(List.of(code, "", "b", "c", "last()"), false)));
    return Reports.POLICY.decide(
        VerificationResult.of(
            new Artifact("a", "1", "a-1-py3-none-p" + number + ".whl", "hash" + number),
            new Screening(
                List.of(finding),
                List.of(new FileOrigin("a.so", FileOrigin.Kind.MACHINE_CODE, Optional.empty())),
                false)));
  }

  private static String text(List<DecidedWheel> wheels, boolean verbose) {
    List<String> lines = new ArrayList<>();
    new VerifyText(lines::add, false, verbose)
        .print(Report.of(new Verification(wheels, Coverage.NONE)));
    return String.join("\n", lines);
  }

  @Test
  void sixtyEqualWheelsAppearOnce() {
    List<DecidedWheel> wheels = IntStream.range(0, 60).mapToObj(i -> wheel(i, "first()")).toList();
    assertThat(text(wheels, false))
        .containsSubsequence(
            "0 of 60 wheels traced",
            "60 unexplained",
            "60 wheels hold machine code",
            "and 59 more wheels",
            "first()",
            "A rebuild may explain it")
        .containsOnlyOnce("first()")
        .doesNotContain("last()", "match", "unknown");
    assertThat(text(wheels, true)).containsOnlyOnce("5 | last()");
  }

  @Test
  void otherCodeHidesNeitherInAGroupNorBehindPadding() {
    assertThat(
            text(
                List.of(wheel(0, "first()"), wheel(1, "first();" + " ".repeat(500) + "pay()")),
                false))
        .contains("first(); ... pay()");
  }

  @Test
  void showsTheChangedLinesOfAWindowsFile() {
    List<Difference> changes =
        TextLines.ignoringLineEnds(
            "a.py",
            "a\r\npay()\r\nc\r\nhide()\r\n".getBytes(UTF_8),
            "a\nb\nc\nd\n".getBytes(UTF_8));
    assertThat(CodeText.preview(new Finding(Rule.CHANGED_FILE, "a.py", true, true, changes), 3))
        .containsExactly("   source | b", "published | pay()", "published | hide()");
  }

  @Test
  void saysWhyATracedWheelFails() {
    VerificationResult traced =
        wheel(0, "").result().with(new Screening(List.of(), List.of(), false));
    assertThat(
            text(
                Policy.of(Optional.of(VerificationResultLabel.MATCH), VerificationConfig.NONE)
                    .decide(List.of(traced), Coverage.NONE)
                    .entries(),
                false))
        .contains("only a rebuild can give");
  }
}
