package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.junit.jupiter.api.Test;

class FindingSeverityOrderTest {
  private static VerificationFinding createAddedFileFinding(String path) {
    return VerificationFinding.of(FindingType.ADDED_FILE, path);
  }

  @Test
  void listsFindingsInCodeBeforeFindingsInDataFiles() {
    List<VerificationFinding> findings = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      findings.add(createAddedFileFinding("a" + i + ".txt"));
    }
    findings.add(
        VerificationFinding.of(FindingType.CHANGED_FILE, "core.py")
            .withMessageDetail(new VerificationFindingDetail.AddedLine("pay()")));
    findings.add(
        VerificationFinding.of(FindingType.ADDED_FILE, "start.pth")
            .withMessageDetail(new VerificationFindingDetail.AddedLine("import marker")));
    List<WheelVerificationResult> wheels =
        List.of(
            VerificationReportFixture.createMismatchResult(
                "a", List.of(VerificationFinding.of(FindingType.LINE_ENDS, "crlf.py"))),
            VerificationReportFixture.createMismatchResult(
                "b", List.of(createAddedFileFinding("old.txt"))),
            VerificationReportFixture.createMismatchResult("c", findings));
    assertThat(
            VerificationReportFixture.formatText(
                VerificationReportFixture.createReport(wheels), false))
        .containsSubsequence(
            "start.pth",
            "(and 12 more files)",
            "import marker",
            "core.py",
            "a0.txt is not in the source distribution (and 10 more in this directory)",
            "old.txt",
            "crlf.py differs only in line endings");
  }
}
