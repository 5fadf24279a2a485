package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;
import org.junit.jupiter.api.Test;

class WorstFirstTest {
  private static Finding added(String path) {
    return Finding.of(Rule.ADDED_FILE, path, Optional.empty());
  }

  private static Verification.Entry wheel(String name, List<Finding> findings) {
    return new Verification.Entry(
        VerificationResult.of(
            new Artifact(name, "1", "", ""), RebuildOutcome.unknown("").overruledBy(findings)),
        new Decision.Fails(true));
  }

  @Test
  void codeComesFirstAndEveryFileIsNamedOrCounted() {
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      findings.add(added("a" + i + ".txt"));
    }
    findings.add(Finding.of(Rule.CHANGED_FILE, "core.py", Optional.of("pay()")));
    findings.add(Finding.of(Rule.ADDED_FILE, "start.pth", Optional.of("import marker")));
    List<Verification.Entry> wheels =
        List.of(
            wheel("a", List.of(Finding.of(Rule.LINE_ENDS, "crlf.py", Optional.empty()))),
            wheel("b", List.of(added("old.txt"))),
            wheel("c", findings));
    List<String> lines = new ArrayList<>();
    new VerifyText(lines::add, false, false).print(new Verification(wheels, Coverage.NONE));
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
