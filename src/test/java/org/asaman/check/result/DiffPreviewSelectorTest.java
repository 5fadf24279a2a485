package org.asaman.check.result;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.junit.jupiter.api.Test;

class DiffPreviewSelectorTest {
  private static List<String> previewAddedFile(String path, String text) {
    VerificationFinding finding =
        VerificationFinding.of(FindingType.ADDED_FILE, path)
            .withExcerpt(Optional.of(new FileTextExcerpt(text.lines().toList(), false)));
    return DiffPreviewSelector.selectLines(finding, 2).stream()
        .map(DiffPreviewSelector.Line::text)
        .toList();
  }

  private static VerificationFinding createChangedFileFinding(String published, String source) {
    return new VerificationFinding(
        FindingType.CHANGED_FILE,
        "a.py",
        true,
        true,
        TextLineComparer.compareIgnoringLineEndings(
            "a.py", published.getBytes(UTF_8), source.getBytes(UTF_8)));
  }

  @Test
  void omitsHeaderCommentsAndImportsFromPreview() {
    assertThat(
            previewAddedFile(
                "a.py",
                "# Copyright\n\"\"\"About\nthis.\n\"\"\"\n\nimport os\n# why\nrun()\nmore()"))
        .containsExactly("run()", "more()");
    assertThat(previewAddedFile("a.js", "/*\n * Copyright\n */\n// more\nrun()"))
        .containsExactly("run()");
    assertThat(previewAddedFile("a.py", "# only this")).containsExactly("# only this");
  }

  @Test
  void previewsCodeOnSameLineAsHeaderComment() {
    assertThat(previewAddedFile("a.py", "'''About\n'''; run()\nmore()"))
        .containsExactly("'''; run()", "more()");
    assertThat(previewAddedFile("a.js", "/* a */ run() /* b */\nmore()"))
        .containsExactly("/* a */ run() /* b */", "more()");
  }

  @Test
  void previewsOldAndNewVersionOfChangedLine() {
    assertThat(
            DiffPreviewSelector.selectLines(
                createChangedFileFinding("a\nCHECK = False\n", "a\nCHECK = True\n"), 3))
        .containsExactly(
            new DiffPreviewSelector.Line(false, "CHECK = True"),
            new DiffPreviewSelector.Line(true, "CHECK = False"));
  }

  @Test
  void previewsChangedLinesThatResembleDiffHeaders() {
    assertThat(
            DiffPreviewSelector.selectLines(
                createChangedFileFinding("a\n--exec(x)\n", "b\n++check()\n"), 4))
        .extracting(DiffPreviewSelector.Line::text)
        .containsExactly("b", "++check()", "a", "--exec(x)");
  }

  @Test
  void quotesRemovedOrMovedLineInMessage() {
    assertThat(
            VerificationMessageFormatter.describeFinding(
                createChangedFileFinding("a\n", "a\ncheck()\n")))
        .isEqualTo("is missing a line that the source has: check()");
    assertThat(
            VerificationMessageFormatter.describeFinding(
                createChangedFileFinding("b\na\n", "a\nb\n")))
        .isEqualTo("has a line at a different position than in the source: b");
  }

  @Test
  void reportsThatAddedBinaryIsNotInSdist() {
    assertThat(
            VerificationMessageFormatter.describeFinding(
                VerificationFinding.of(FindingType.ADDED_FILE, "demo/a.so")))
        .isEqualTo("is not in the source distribution");
  }
}
