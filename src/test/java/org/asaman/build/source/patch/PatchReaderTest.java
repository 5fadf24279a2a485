package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PatchReaderTest extends PatchFixture {
  private static final Map<String, String> SOURCE = files("a.py b.py");
  private static final Map<String, String> BOTH_PATCHED = Map.of("a.py", "2\n", "b.py", "2\n");
  private static final String BYTE_ORDER_MARK = encode("\uFEFF", UTF_8);

  private static String encode(String text, Charset charset) {
    return new String(text.getBytes(charset), ISO_8859_1);
  }

  private static String unescape(String lines) {
    return lines.replace("\\n", "\n") + "\n";
  }

  @Test
  void acceptsAPatchAsEditorsAndShellsSaveIt() {
    String patch = edit("a.py", "b.py");
    String crlfPatch = patch.replace("\n", "\r\n");
    for (String savedPatch :
        List.of(
            BYTE_ORDER_MARK + patch,
            BYTE_ORDER_MARK + edit("a.py") + BYTE_ORDER_MARK + edit("b.py"),
            encode("\uFEFF" + crlfPatch, UTF_16LE),
            encode("\uFEFF" + edit("a.py") + "\uFEFF" + edit("b.py"), UTF_16BE),
            patch.stripTrailing(),
            crlfPatch.stripTrailing(),
            crlfPatch + "\u001a",
            patch + "\n \n\n",
            patch.replace('/', '\\'),
            "```diff\n" + patch + "```\n",
            edit("a.py") + "Description: more\n- a list\n---\n" + edit("b.py"))) {
      assertThat(applyPatch(SOURCE, savedPatch)).as(savedPatch).isEqualTo(BOTH_PATCHED);
    }
  }

  @Test
  void keepsTheBytesOfSourceThatIsNotUtf8() {
    String patch = "--- a/f\n+++ b/f\n@@ -1 +1 @@\n-caf\u00e9\n+th\u00e9\n";
    for (String savedPatch : List.of(patch, BYTE_ORDER_MARK + patch)) {
      assertThat(applyPatch(Map.of("f", "caf\u00e9\n"), savedPatch))
          .containsEntry("f", "th\u00e9\n");
    }
  }

  @Test
  void refusesAPatchThatSavingHasDamaged() {
    String patch = edit("a.py").replace("+2", "+caf\u00e9");
    assertThat(applyPatch(SOURCE, encode("\uFEFF" + patch, UTF_16LE)))
        .containsEntry("a.py", encode("caf\u00e9\n", UTF_8));
    Map.of(
            encode(patch, UTF_16LE),
            "line 1: this line is not UTF-8",
            encode("\uFEFF" + edit("a.py"), UTF_16LE) + edit("b.py") + "\n",
            "only a part of the file is UTF-16",
            edit("a.py") + encode("\uFEFF" + edit("b.py"), UTF_16LE),
            "line 6: this line is not UTF-8",
            "<!DOCTYPE html>\n<pre>\n" + patch + "</pre>\n",
            "the file is a web page",
            edit("a.py") + "\u001b[1m--- a/b.py\u001b[m\n",
            "line 6: the patch has the color codes",
            edit("a.py").stripTrailing() + "diff -u a/b.py b/b.py\n" + edit("b.py"),
            "line 5: another patch starts",
            "From: A\nSubject: B\nContent-Transfer-Encoding: quoted-printable\n\n" + patch,
            "line 3: the patch is a mail in the encoding")
        .forEach((savedPatch, message) ->
            assertThat(errorMessageOf(() -> apply(SOURCE, savedPatch))).startsWith(message));
  }

  @Test
  void restoresWhiteSpaceThatAnEditorRemoved() {
    String patch = "--- a/f\n+++ b/f\n@@ -1,6 +1,6 @@\n a\n\n-b\n+c\n d\n";
    assertThat(applyPatch(Map.of("f", "a \n\t\nb  \nd\n\n\ne\n"), patch))
        .containsEntry("f", "a \n\t\nc\nd\n\n\ne\n");
    assertThat(errorMessageOf(() -> apply(Map.of("f", "a\n\nb\nd\ne\nf\n"), patch)))
        .contains("if it was cut off");
  }

  @Test
  void saysIfOnlyWhiteSpaceDiffers() {
    assertThat(errorMessageOf(() -> apply(SOURCE, edit("a.py").replace("\n", " \n"))))
        .contains("differs only in its white space");
  }

  @Test
  void refusesAPatchThatEndsWithinAContextLine() {
    String patch = "--- a/f\n+++ b/f\n@@ -1,3 +1,3 @@\n-a\n+b\n c\n lo";
    assertThat(errorMessageOf(() -> apply(Map.of("f", "a\nc\nlong\n"), patch)))
        .contains("if it was cut off");
  }

  @Test
  void neverJoinsTwoLines() {
    String patch = edit("f") + "\\ No newline at end of file\n";
    assertThat(errorMessageOf(() -> apply(Map.of("f", "1\nmore\n"), patch))).contains("join two");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          *** a/b.py\\n--- b/b.py\\n***************\\n*** 1 ****    | this is a context diff
          diff a/b.py b/b.py\\n1c1\\n< 1\\n---\\n> 2                | this is not a unified diff
          \\n  --- a/b.py\\n  +++ b/b.py\\n  @@ -1 +1 @@\\n  -1     | this diff is indented or quoted
          > --- a/b.py\\n> +++ b/b.py\\n> @@ -1 +1 @@\\n> -1        | this diff is indented or quoted
          diff --cc b.py\\nindex 1,2..3                            | the combined diff of a merge
          diff --cc b.py\\n--- a/b.py\\n+++ b/b.py\\n@@@ -1 -1 +1 @@@ | the combined diff of a merge
          Property changes on: b.py\\n___\\nAdded: svn:executable   | Subversion properties
          Index: new.py\\n=======                                  | no diff follows this header
          diff --git a/b.py b/b.py                                 | no diff follows this header
          diff --git a/b.py b/b.py\\nindex 123..456 100644         | no diff follows this header
          diff --git a/c b/c\\nnew file mode 100644\\nindex 00..45 | no diff follows this header
          diff --git a/b.py b/c\\nsimilarity index 90%\\nrename from b.py\\nrename to c | no diff follows
          diff -ruN a/b.py b/b.py                                  | no diff follows this header
          --- a/b.py                                               | no '@@' header counts it
          \\n-3\\n+4                                               | no '@@' header counts it
          -- item                                                  | no '@@' header counts it
          ^-- ^                                                    | no '@@' header counts it
          Only in b/demo: new file.py                              | lacks the content of 'demo/new file.py'
          Only in a: demo                                          | lacks the content of 'demo'
          Only in b/: __init__.py                                  | lacks the content of '__init__.py'
          Nur in b/demo: neu.py.                                   | lacks the content of 'demo/neu.py
          File a/x is a directory while file b/x is a regular file | another type
          Symbolic links a/x and b/x differ                        | symbolic link
          Common subdirectories: a/demo and b/demo                 | lacks the changes in this directory
          Binary file x.png has changed                            | lacks its content
          commit 1234567\\nMerge: 1 2\\nAuthor: A\\n\\n    Merge    | this commit has no diff
          """)
  void refusesWhatItWouldLose(String rest, String expectedMessage) {
    String patch = "diff -ru a/a.py b/a.py\n" + edit("a.py") + unescape(rest);
    assertThat(errorMessageOf(() -> apply(SOURCE, patch)))
        .startsWith("line ")
        .contains(expectedMessage);
  }

  @Test
  void ignoresByProductsThatDiffNames() {
    String patch =
        """
        Only in b: .git
        Only in b/demo: __pycache__
        Only in b/demo: a.py.orig
        Only in b/demo: a.py~
        Only in b/src: demo.egg-info
        Binary files a/demo/__pycache__/a.pyc and b/demo/__pycache__/a.pyc differ
        """;
    assertThat(apply(SOURCE, patch + edit("a.py")).report().doubts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a/demo/x.py.orig         | a/demo/x.py
          a/demo/x.py              | a/demo/x.py.new
          a/demo/x.py.cve-2024     | b/demo/x.py
          demo/x_old.py            | demo/x.py
          demo/x.py                | demo/x.py
          ./demo/x.py~             | ./demo/x.py
          /tmp/old/demo/x.py       | demo/x.py
          old/demo-1.0/demo/x.py   | demo-1.0/demo/x.py
          "a\\\\demo/x.py"         | "b\\\\demo/x.py"
          a/demo/x.py  2024-01-02 03:04:05 | b/demo/x.py  2025-01-02 03:04:05
          """)
  void acceptsHandwrittenNames(String oldName, String newName) {
    String patch = "--- %s\n+++ %s\n@@ -1 +1 @@\n-1\n+2\n".formatted(oldName, newName);
    assertThat(applyPatch(files("demo/x.py other/x.py"), patch))
        .isEqualTo(Map.of("demo/x.py", "2\n", "other/x.py", "1\n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--- /dev/null\n+++ demo/n.py", "--- a/demo/n.py\n+++ b/demo/n.py"})
  void createsAFileOfAHandwrittenPatch(String header) {
    assertThat(applyPatch(files("demo/x.py"), header + "\n@@ -0,0 +1 @@\n+2\n"))
        .containsOnlyKeys("demo/x.py", "demo/n.py");
  }

  @ParameterizedTest
  @CsvSource({
    "UTC, a, -ruN",
    "EST5, a, -ruN",
    "JST-9, b, -ruN",
    "EST5, a b, -ruN",
    "UTC, a b, -ru"
  })
  void readsADiffOfFilesDated1970(String zone, String oldTrees, String options) throws Exception {
    String patch =
        shell(
            """
            mkdir a b; echo 1 | tee a/edited a/emptied > a/same; : > a/filled; cp a/same b
            echo 2 | tee b/edited > b/filled; : > b/emptied
            case %3$s in *N) echo 1 > a/deleted; echo 2 > b/created;; esac
            find %2$s -type f -exec touch -d @0 {} +; TZ=%1$s diff %3$s a b || :
            """
                .formatted(zone, oldTrees, options));
    PatchApplier.Result result =
        apply(Map.of("edited", "1\n", "emptied", "1\n", "filled", "", "deleted", "1\n"), patch);
    Map<String, String> files = readFiles(result.tree());
    boolean hasMissingFiles = options.endsWith("N");
    assertThat(files).containsEntry("edited", "2\n").containsEntry("filled", "2\n");
    assertThat(files.containsKey("created")).isEqualTo(hasMissingFiles);
    assertThat(files.containsKey("deleted")).isEqualTo(!hasMissingFiles);
    if (hasMissingFiles && oldTrees.contains("b")) {
      assertThat(result.report().doubts())
          .anyMatch(doubt -> doubt.startsWith("emptied was deleted"));
    } else {
      assertThat(files).containsEntry("emptied", "");
      assertThat(result.report().doubts()).isEmpty();
    }
  }

  /// Commits a change to `a.py` and then one to `b.py`. Both messages quote a change to `c.py`.
  private void commitWithQuotes() throws Exception {
    shell(
        """
        git init -q .; echo 1 | tee a.py b.py > c.py; git add -A; git commit -qm first; git tag first
        echo 2 > c.py; quote=$(git diff); git checkout -q c.py
        echo 2 > a.py; git commit -qam 'Fix a' -m 'Not like this:' -m "$quote" -m 'but so.'
        echo 2 > b.py; git commit -qam 'Fix b' -m --- -m 'From: me' -m "$quote"; git notes add -m "$quote"
        """);
  }

  @Test
  void neverAppliesADiffThatAMessageQuotes() throws Exception {
    commitWithQuotes();
    for (String command :
        List.of(
            "format-patch --stdout first",
            "format-patch --stdout --notes --no-signature --cover-letter first",
            "format-patch --stdout --attach --base=first first",
            "log -p first..",
            "log -p --stat --format=fuller first..",
            "show HEAD~ HEAD")) {
      assertThat(applyPatch(files("a.py b.py c.py"), shell("git " + command)))
          .as(command)
          .isEqualTo(Map.of("a.py", "2\n", "b.py", "2\n", "c.py", "1\n"));
    }
    for (String command :
        List.of(
            "format-patch --stdout --no-stat -1",
            "format-patch --stdout --no-stat -1 HEAD~",
            "show --format=email")) {
      String patch = shell("git " + command);
      assertThat(errorMessageOf(() -> apply(files("a.py b.py c.py"), patch)))
          .contains("cannot tell");
    }
  }

  @Test
  void refusesACommitThatIsCutOffBetweenFiles() throws Exception {
    String patch =
        shell(
            """
            git init -q .; echo 1 | tee a.py > b.py; git add -A; git commit -qm first
            echo 2 | tee a.py > b.py; git commit -qam second; git format-patch --stdout -1
            """);
    assertThat(applyPatch(SOURCE, shell("git format-patch --stdout --no-stat -1")))
        .isEqualTo(BOTH_PATCHED);
    String firstFile = patch.substring(0, patch.indexOf("diff --git a/b.py"));
    assertThat(errorMessageOf(() -> apply(SOURCE, firstFile))).contains("delete this line too");
    assertThat(applyPatch(SOURCE, firstFile.replaceFirst(" b.py .*\n", "")))
        .containsEntry("a.py", "2\n");
    assertThat(applyPatch(SOURCE, firstFile + "-- \n2.39.5\n\n" + edit("b.py")))
        .isEqualTo(BOTH_PATCHED);
    assertThat(
            errorMessageOf(() -> apply(SOURCE, patch + patch.substring(0, patch.indexOf("diff")))))
        .contains("this commit has no diff");
  }

  @Test
  void lenientReadingKeepsTheFilesThatOlderLocksPin() throws Exception {
    assertThat(applyLeniently(SOURCE, BYTE_ORDER_MARK + edit("a.py", "b.py")))
        .isEqualTo(Map.of("a.py", "1\n", "b.py", "2\n"));
    assertThat(applyLeniently(SOURCE, edit("a.py").stripTrailing())).containsEntry("a.py", "2");
    assertThat(applyLeniently(files("src/demo/a.py old/demo/b.py"), edit("src/demo/b.py")))
        .containsEntry("old/demo/b.py", "2\n");
    commitWithQuotes();
    assertThat(applyLeniently(files("a.py c.py"), shell("git format-patch --stdout -1 HEAD~")))
        .isEqualTo(Map.of("a.py", "2\n", "c.py", "2\n"));
  }
}
