package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.junit.jupiter.api.Test;

class WorstFirstTest {
  private static Finding added(String path) {
    return Finding.of(Rule.ADDED_FILE, path);
  }

  @Test
  void codeComesFirstAndEveryFileIsNamedOrCounted() {
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      findings.add(added("a" + i + ".txt"));
    }
    findings.add(Finding.of(Rule.CHANGED_FILE, "core.py").naming(new Fact.AddedLine("pay()")));
    findings.add(
        Finding.of(Rule.ADDED_FILE, "start.pth").naming(new Fact.AddedLine("import marker")));
    List<VerificationResult> wheels =
        List.of(
            Reports.differing("a", List.of(Finding.of(Rule.LINE_ENDS, "crlf.py"))),
            Reports.differing("b", List.of(added("old.txt"))),
            Reports.differing("c", findings));
    List<String> lines = new ArrayList<>();
    new VerifyText(lines::add, false, false).print(Reports.of(wheels));
    assertThat(String.join("\n", lines))
        .containsSubsequence(
            "start.pth",
            "(and 12 more files)",
            "import marker",
            "core.py",
            "a0.txt is not in the source distribution (and 10 more in this folder)",
            "old.txt",
            "crlf.py differs only in line ends");
  }
}
