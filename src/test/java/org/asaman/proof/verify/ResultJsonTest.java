package org.asaman.proof.verify;

import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.proof.model.Concern;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.VerificationResult;
import org.junit.jupiter.api.Test;

class ResultJsonTest {
  @Test
  void aStoredResultWithoutRulesKeepsItsWords() {
    VerificationResult old =
        ResultJson.read(
            """
            {"name": "tool", "version": "1.0", "filename": "", "sha256": "", "result": "differs", "summary": "s",
             "times-copied": false, "published": null, "recipe": null, "causes": ["version-file"], "detail": [],
             "members": [{"member": "a.py", "concern": "less", "grave": false, "what": "as it was worded",
                          "differences": [{"kind": "text", "place": "line 1", "hosted": "", "made": "x", "lines": ["+x"]}]}],
             "backend": "", "tries": 0, "seconds": 0}
            """);
    Finding finding = old.outcome().findings().getFirst();
    assertThat(ResultText.what(finding)).isEqualTo("as it was worded");
    assertThat(finding.concern()).isEqualTo(Concern.LESS);
    assertThat(ResultJson.read(ResultJson.write(old))).isEqualTo(old);
  }
}
