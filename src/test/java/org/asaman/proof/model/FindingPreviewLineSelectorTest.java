package org.asaman.proof.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.asaman.proof.compare.TextLineComparer;
import org.junit.jupiter.api.Test;

class FindingPreviewLineSelectorTest {
  private static List<String> ofAdded(String path, String text) {
    VerificationFinding added =
        VerificationFinding.of(FindingType.ADDED_FILE, path)
            .showing(Optional.of(new FileTextExcerpt(text.lines().toList(), false)));
    return FindingPreviewLineSelector.of(added, 2).stream()
        .map(FindingPreviewLineSelector.Line::text)
        .toList();
  }

  private static VerificationFinding changed(String published, String source) {
    return new VerificationFinding(
        FindingType.CHANGED_FILE,
        "a.py",
        true,
        true,
        TextLineComparer.ignoringLineEnds(
            "a.py", published.getBytes(UTF_8), source.getBytes(UTF_8)));
  }

  @Test
  void showsCodeAndNoHeader() {
    assertThat(
            ofAdded(
                "a.py",
                "# Copyright\n\"\"\"About\nthis.\n\"\"\"\n\nimport os\n# why\nrun()\nmore()"))
        .containsExactly("run()", "more()");
    assertThat(ofAdded("a.js", "/*\n * Copyright\n */\n// more\nrun()")).containsExactly("run()");
    assertThat(ofAdded("a.py", "# only this")).containsExactly("# only this");
  }

  @Test
  void hidesNoCodeThatSharesALineWithTheHeader() {
    assertThat(ofAdded("a.py", "'''About\n'''; run()\nmore()"))
        .containsExactly("'''; run()", "more()");
    assertThat(ofAdded("a.js", "/* a */ run() /* b */\nmore()"))
        .containsExactly("/* a */ run() /* b */", "more()");
  }

  @Test
  void showsBothSidesOfAChange() {
    assertThat(FindingPreviewLineSelector.of(changed("a\nCHECK = False\n", "a\nCHECK = True\n"), 3))
        .containsExactly(
            new FindingPreviewLineSelector.Line(false, "CHECK = True"),
            new FindingPreviewLineSelector.Line(true, "CHECK = False"));
  }

  @Test
  void saysWhatDiffersWhereNoLineIsNew() {
    assertThat(ResultAndFindingFormatter.what(changed("a\n", "a\ncheck()\n")))
        .isEqualTo("lacks a line that the source gives: check()");
    assertThat(ResultAndFindingFormatter.what(changed("b\na\n", "a\nb\n")))
        .isEqualTo("has a line in another place than the source: b");
  }

  @Test
  void mentionsNoRebuildThatDidNotRun() {
    assertThat(
            ResultAndFindingFormatter.what(
                VerificationFinding.of(FindingType.ADDED_FILE, "demo/a.so")))
        .isEqualTo("is not in the source distribution");
  }
}
