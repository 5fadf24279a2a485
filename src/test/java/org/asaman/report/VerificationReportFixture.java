package org.asaman.report;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Creates sample verification results and reports for tests, using the default
/// [VerificationPolicy].
final class VerificationReportFixture {
  static final VerificationPolicy DEFAULT_POLICY =
      VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);

  private VerificationReportFixture() {}

  static WheelVerificationResult createMismatchResult(
      String name, List<VerificationFinding> findings) {
    List<VerificationFinding> sortedFindings =
        findings.stream().sorted(VerificationFinding.WORST_FIRST).toList();
    return WheelVerificationResult.of(
        new DistributionFileId(name, "1", "", ""),
        WheelToSdistComparisonResult.of(
            WheelMatchLevel.DIFFERS,
            VerificationMessageFormatter.summarizeWorstFinding(sortedFindings),
            List.of(),
            List.of(),
            sortedFindings));
  }

  /// Returns the text report as it is written to a pipe.
  static String formatText(VerificationReport report, boolean verbose) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    new VerificationReportTextPrinter(
            new Console(Map.of(), stream, stream).resultReportOutput(), false, verbose)
        .print(report);
    return bytes.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  static VerificationReport createReport(List<WheelVerificationResult> wheels) {
    return VerificationReport.of(DEFAULT_POLICY.evaluate(wheels, VerificationScope.NONE));
  }
}
