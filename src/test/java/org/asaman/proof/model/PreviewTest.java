package org.asaman.proof.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.asaman.proof.compare.TextLines;
import org.junit.jupiter.api.Test;

class PreviewTest {
  private static List<String> ofAdded(String path, String text) {
    Finding added =
        Finding.of(Rule.ADDED_FILE, path)
            .showing(Optional.of(new Excerpt(text.lines().toList(), false)));
    return Preview.of(added, 2).stream().map(Preview.Line::text).toList();
  }

  private static Finding changed(String published, String source) {
    return new Finding(
        Rule.CHANGED_FILE,
        "a.py",
        true,
        true,
        TextLines.ignoringLineEnds("a.py", published.getBytes(UTF_8), source.getBytes(UTF_8)));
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
    assertThat(Preview.of(changed("a\nCHECK = False\n", "a\nCHECK = True\n"), 3))
        .containsExactly(
            new Preview.Line(false, "CHECK = True"), new Preview.Line(true, "CHECK = False"));
  }

  @Test
  void saysWhatDiffersWhereNoLineIsNew() {
    assertThat(ResultText.what(changed("a\n", "a\ncheck()\n")))
        .isEqualTo("lacks a line that the source gives: check()");
    assertThat(ResultText.what(changed("b\na\n", "a\nb\n")))
        .isEqualTo("has a line in another place than the source: b");
  }

  @Test
  void mentionsNoRebuildThatDidNotRun() {
    assertThat(ResultText.what(Finding.of(Rule.ADDED_FILE, "demo/a.so")))
        .isEqualTo("is not in the source distribution");
  }
}
