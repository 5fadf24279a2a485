package org.asaman.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelFileOrigin;
import org.junit.jupiter.api.Test;

class WheelComparisonTextReportTest {
  private static WheelVerificationVerdict createWheelWithAddedCode(int number, String code) {
    VerificationFinding finding =
        VerificationFinding.of(FindingType.ADDED_FILE, "old.py")
            .withExcerpt(
                Optional.of(new FileTextExcerpt(List.of(code, "", "b", "c", "last()"), false)));
    return VerificationReportFixture.DEFAULT_POLICY.evaluate(
        WheelVerificationResult.of(
            new DistributionFileId("a", "1", "a-1-py3-none-p" + number + ".whl", "hash" + number),
            new QuickVerificationResult(
                List.of(finding),
                List.of(
                    new WheelFileOrigin(
                        "a.so", WheelFileOrigin.Kind.MACHINE_CODE, Optional.empty())),
                false)));
  }

  private static String formatReport(List<WheelVerificationVerdict> wheels, boolean verbose) {
    return VerificationReportFixture.formatText(
        VerificationReport.of(
            new VerificationRunResult(wheels, VerificationScope.NONE),
            List.of(),
            PackageSettingsFile.DEFAULT,
            VerifyCommandLine.PLAIN.with("uv.lock", "--quick")),
        verbose);
  }

  @Test
  void groupsWheelsWithIdenticalFindings() {
    List<WheelVerificationVerdict> wheels =
        IntStream.range(0, 60).mapToObj(i -> createWheelWithAddedCode(i, "first()")).toList();
    assertThat(formatReport(wheels, false))
        .containsSubsequence(
            "0 of 60 wheels traced",
            "60 unexplained",
            "60 wheels hold machine code",
            "and 59 more wheels",
            "first()",
            "\nhint: to see if a rebuild explains it, run:\n  asaman verify uv.lock\n",
            "asaman verify uv.lock --quick --accept")
        .containsOnlyOnce("first()")
        .doesNotContain("last()", "match", "unknown");
    assertThat(formatReport(wheels, true)).containsOnlyOnce("5 | last()");
  }

  @Test
  void showsCodeHiddenAfterLongWhitespace() {
    assertThat(
            formatReport(
                List.of(
                    createWheelWithAddedCode(0, "first()"),
                    createWheelWithAddedCode(1, "first();" + " ".repeat(500) + "pay()")),
                false))
        .contains("first(); ... pay()");
  }

  @Test
  void showsOnlyChangedLinesOfCrlfFile() {
    List<ArchiveDifference> changes =
        TextLineComparer.compareIgnoringLineEndings(
            "a.py",
            "a\r\npay()\r\nc\r\nhide()\r\n".getBytes(UTF_8),
            "a\nb\nc\nd\n".getBytes(UTF_8));
    assertThat(
            VerificationFindingFormatter.formatPreview(
                new VerificationFinding(FindingType.CHANGED_FILE, "a.py", true, true, changes),
                DiffSideLabels.PUBLISHED_AND_SOURCE,
                3))
        .containsExactly("   source | b", "published | pay()", "published | hide()");
  }

  @Test
  void explainsThatOnlyRebuildCanProveExactMatch() {
    WheelVerificationResult passingQuickCheck =
        createWheelWithAddedCode(0, "")
            .result()
            .withWheelComparison(new QuickVerificationResult(List.of(), List.of(), false));
    assertThat(
            formatReport(
                VerificationPolicy.of(
                        Optional.of(VerificationResultLabel.MATCH), VerificationConfig.NONE)
                    .evaluate(List.of(passingQuickCheck), VerificationScope.NONE)
                    .evaluatedWheels(),
                false))
        .contains("only a rebuild can give");
  }
}
