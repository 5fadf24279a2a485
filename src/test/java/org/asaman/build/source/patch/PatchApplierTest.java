package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.asaman.build.steps.patch.WheelFiles;
import org.asaman.formats.digest.Digest;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PatchApplierTest extends PatchFixture {
  @Test
  void patchCanModifyCreateAndDeleteFiles() {
    assertThat(
            applyPatch(
                Map.of("a/x.py", "one\ntwo\nthree\n", "gone", "bye\n"),
                """
                diff --git a/a/x.py b/a/x.py
                index 1..2 100644
                --- a/a/x.py
                +++ b/a/x.py
                @@ -1,3 +1,4 @@
                 one
                -two
                +2
                +2.5
                 three
                --- a/gone
                +++ /dev/null
                @@ -1 +0,0 @@
                -bye
                --- /dev/null
                +++ b/new/file
                @@ -0,0 +1 @@
                +hello
                \\ No newline at end of file
                """))
        .isEqualTo(Map.of("a/x.py", "one\n2\n2.5\nthree\n", "new/file", "hello"));
  }

  @Test
  void appliesPatchWhenLineNumbersHaveShifted() {
    String padding = "x\n".repeat(50);

    assertThat(
            applyPatch(
                Map.of("f", padding + "here\n" + padding),
                "--- a/f\n+++ b/f\n@@ -3,2 +3,2 @@\n x\n-here\n+there\n"))
        .containsEntry("f", padding + "there\n" + padding);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          nothing                                           | line 1: expected a unified diff, with '--- '
          --- a/f\\n+++ b/f                                 | line 3: expected a hunk
          --- a/f\\n+++ b/f\\n@@ x @@                       | line 3: invalid hunk header
          --- a/f\\n+++ b/f\\n@@ -1,2 +1,2 @@\\n-one         | line 5: the hunk has fewer lines
          --- a/f\\n+++ b/f\\n@@ -1 +1 @@\\n-two\\n+2         | hunk 1 does not match 'f'
          --- a/g\\n+++ b/g\\n@@ -1 +1 @@\\n-two\\n+2         | the source has no file 'g'
          --- a/f\\n+++ b/g\\n@@ -1 +1 @@\\n-one\\n+2         | line 2: the file has two names
          --- /dev/null\\n+++ b/f\\n@@ -0,0 +1 @@\\n+x        | 'f' already exists
          --- /dev/null\\n+++ b/f/g\\n@@ -0,0 +1 @@\\n+x      | 'f' exists in the source, but is not a directory
          --- a/f\\n+++ /dev/null\\n@@ -1 +0,0 @@\\n-one      | the patch deletes 'f', but does not list all
          --- a/f\\n+++ b/f\\n@@ -1 +1 @@\\n-one\\n+2\\n+3     | line 6: the hunk has more lines
          --- a/f\\n+++ b/../../x\\n@@ -1 +1 @@\\n-one\\n+2     | line 2: 'b/../../x' must be a path inside
          diff --git a/f b/g\\nrename from f\\nrename to ../g | line 4: '../g' must be a path inside
          diff --git a/l b/l\\nnew file mode 120000\\n--- /dev/null\\n+++ b/l\\n@@ -0,0 +1 @@\\n+f | 'l' is a symbolic link
          diff --git a/m b/m\\nindex 1..2 160000\\n--- a/m\\n+++ b/m\\n@@ -1 +1 @@\\n-a\\n+b | 'm' is a git submodule
          Binary files a/f and b/f differ | 'f' is binary, and the patch lacks its data
          diff --git a/f b/f\\nGIT binary patch | line 2: binary data needs an `index` line
          --- a/f\\n+++ b/f\\n@@ -1 +1 @@\\n-one\\n+2\\n\\n@@ -2 +2 @@ | line 7: other text separates this hunk
          --- a/f\\n+++ b/f\\n@@ -1 +1 @@\\n-one\\n+one | the patch changes nothing
          """)
  void rejectsMalformedOrConflictingPatches(String patch, String expectedMessage) {
    assertThat(
            errorMessageOf(
                () -> applyPatch(Map.of("f", "one\nmore\n"), patch.replace("\\n", "\n") + "\n")))
        .startsWith(expectedMessage);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          src/demo/a.py          | demo/a.py a.py        | demo/a.py
          demo/a.py              | src/demo/a.py         | src/demo/a.py
          src/demo/a.py          | lib/demo/a.py         | lib/demo/a.py
          libs/core/demo/a.py    | demo/a.py             | demo/a.py
          src/a.py               | a.py tests/a.py       | a.py
          demo/a.py              | demo/a.py x/demo/a.py | demo/a.py
          """)
  void findsFileInAnotherLayout(String patchedPath, String paths, String expectedPath) {
    Map<String, String> expected = new TreeMap<>(files(paths));
    expected.put(expectedPath, "2\n");
    assertThat(applyPatch(files(paths), edit(patchedPath))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          demo/a.py                   | one/demo/a.py two/demo/a.py             | but several like it
          src/a.py                    | one/a.py                                | has no file 'src/a.py'
          py2/demo/a.py py3/demo/a.py | demo/a.py                               | could also be another file
          demo/a.py other/demo/a.py   | demo/a.py                               | could also be another file
          demo/a.py                   | tests/demo/a.py                         | has no file 'demo/a.py'
          demo/x/a.py                 | demo/vendor/x/a.py   | has no file 'demo/x/a.py'
          src/demo/core.py            | src/demo/a.py third_party/old/demo/core.py | has no file 'src/demo/core.py'
          src/demo/x/core.py          | src/demo/__init__.py old/demo/x/core.py | has no file 'src/demo/x/core.py'
          demo/core.py                | src/demo/__init__.py old/demo/core.py   | has no file 'demo/core.py'
          src/demo/core.py            | demo/__init__.py old/src/demo/core.py   | has no file 'src/demo/core.py'
          demo/a.py demo/b.py         | demo/a.py                               | has no file 'demo/b.py'
          demo/a.py demo/docs/b.py    | demo/a.py                               | has no file 'demo/docs/b.py'
          demo/a.py demo/changes.py   | demo/a.py                               | has no file 'demo/changes.py'
          demo/a.py setup.cfg         | demo/a.py                               | has no file 'setup.cfg'
          CHANGES.rst                 | demo/a.py                               | the patch changes nothing
          tests/a.py                  | a.py                                    | the patch changes nothing
          """)
  void neverGuessesAndNeverSkipsCode(String patchedPaths, String paths, String expectedMessage) {
    assertThat(errorMessageOf(() -> apply(files(paths), edit(patchedPaths.split(" ")))))
        .contains(expectedMessage);
  }

  @Test
  void putsNewFilesWhereTheirNeighborsAre() {
    PatchApplier.Result result =
        apply(
            files("demo/a.py tests/conftest.py"),
            create("src/demo/sub/b.py")
                + edit("src/demo/a.py")
                + create("src/other/c.py")
                + create("tests/test_b.py")
                + create("news/1.bugfix"));
    assertThat(readFiles(result.tree()))
        .containsOnlyKeys(
            "demo/a.py", "demo/sub/b.py", "other/c.py", "tests/conftest.py", "tests/test_b.py");
    assertThat(result.report().skippedFiles())
        .extracting(PatchReport.SkippedFile::path)
        .containsExactly("news/1.bugfix");
    assertThat(
            errorMessageOf(
                () -> apply(files("src/demo/a.py"), edit("demo/a.py") + create("other/b.py"))))
        .contains("no certain place for the new file 'other/b.py'");
  }

  @Test
  void warnsIfOnlyANewFileShowsAnotherLayout() {
    assertThat(apply(files("demo/a.py"), create("src/demo/b.py")).report().doubts())
        .containsExactly("the new file src/demo/b.py may belong in demo");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CHANGES",
        "CHANGES.rst",
        "NEWS.txt",
        "docs/conf.py",
        "changelog.d/1.fix",
        "tests/data/x.json",
        "demo/tests/util.py",
        "test_a.py"
      })
  void skipsAndNamesWhatIsNotCode(String path) {
    for (Map<String, String> source :
        List.of(files("a.py"), Map.of("a.py", "1\n", path, "other\n"))) {
      PatchApplier.Result result = apply(source, edit(path, "a.py"));
      assertThat(readFiles(result.tree())).containsEntry("a.py", "2\n").hasSameSizeAs(source);
      assertThat(result.report().skippedFiles())
          .extracting(PatchReport.SkippedFile::path)
          .containsExactly(path);
    }
  }

  @Test
  void neverSkipsWhatACompilerMayRead() {
    assertThat(
            errorMessageOf(() ->
                apply(
                    Map.of("a.py", "1\n", "tests/helper.c", "3\n"),
                    edit("a.py", "tests/helper.c"))))
        .contains("does not match 'tests/helper.c'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          src/demo/test/client.py | true  | demo/test/client.py                              | true
          demo/test/client.py     | true  | demo/test/client.cpython-314-x86_64-linux-gnu.so | true
          demo/test/client.py     | false | demo/test/__init__.py                            | true
          demo/README.md          | true  | demo/README.md                                   | true
          demo/README.md          | false | demo/__init__.py                                 | false
          demo/tests/test_a.py    | false | demo/__init__.py                                 | false
          tests/demo/test_a.py    | false | demo/__init__.py                                 | false
          tests/demo/a.py         | true  | demo/a.py                                        | false
          """)
  void tellsWhetherAWheelInstallsASkippedFile(
      String path, boolean isInSource, String installedPath, boolean expected) {
    PatchReport report =
        apply(Map.of("b.py", "1\n", isInSource ? path : "other", "3\n"), edit("b.py", path))
            .report();
    WheelFiles wheel =
        new WheelFiles(
            new TreeMap<>(Map.of(installedPath, Digest.ofUtf8("other"))), new TreeMap<>());
    assertThat(wheel.findSkipped(report.skippedFiles().getFirst()).isPresent()).isEqualTo(expected);
  }

  @Test
  void showsAConflictBesideTheSource() {
    String patch =
        "--- a/f\n+++ b/f\n@@ -1,3 +1,3 @@\n def f(x):\n-  eval(x)\n+  parse(x)\n   return\n";
    assertThat(
            errorMessageOf(
                () -> apply(Map.of("f", "import a\ndef f(x):\n  exec(x)\n  return\n"), patch)))
        .startsWith("hunk 1 does not match 'f' at line 3")
        .endsWith(
            """
              | the hunk, for line 1:
              |        def f(x):
              |      -   eval(x)
              |      +   parse(x)
              |          return
              | the source:
              |      2 def f(x):
              | >    3   exec(x)
              |      4   return\
            """);
  }

  @Test
  void saysThatAPatchCanGoIfTheSourceHasIt() {
    String patch = edit("CHANGES.rst", "src/demo/a.py") + create("src/demo/b.py");
    assertThat(errorMessageOf(() -> apply(Map.of("demo/a.py", "2\n", "demo/b.py", "2\n"), patch)))
        .contains("the patch can go");
    assertThat(errorMessageOf(() -> apply(Map.of("demo/a.py", "2\n"), patch)))
        .doesNotContain("the patch can go")
        .contains("it may have the fix");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a b c old d e X                 | a b c new d e X
          X X c old d X X                 | X X c new d X X
          a b X old d e f                 | does not match
          a b c X d e f                   | does not match
          X b c old d e X X b c old d e X | does not match
          a b c X d e f 1 2 3 X c old d X | does not match
          X b c new d e X                 | the patch can go
          """)
  void allowsOtherOuterContextOnlyIfThePlaceIsCertain(String lines, String expected) {
    Map<String, String> source = Map.of("f", lines.replace(' ', '\n') + "\n");
    String patch = "--- a/f\n+++ b/f\n@@ -1,7 +1,7 @@\n a\n b\n c\n-old\n+new\n d\n e\n f\n";
    if (expected.contains("new")) {
      assertThat(applyPatch(source, patch)).containsEntry("f", expected.replace(' ', '\n') + "\n");
      assertThat(apply(source, patch).report().inexactHunks()).hasSize(1);
    } else {
      assertThat(errorMessageOf(() -> apply(source, patch))).contains(expected);
    }
  }

  @Test
  void appliesWhatPatchWriterWrites() {
    assertThat(
            applyPatch(
                Map.of("f", "1\n2"),
                PatchWriter.diff("f", Optional.of("1\n2"), "1\n3\n")
                    + PatchWriter.diff("g", Optional.empty(), "4\n")))
        .isEqualTo(Map.of("f", "1\n3\n", "g", "4\n"));
  }

  @Test
  void neverSaysThatAPatchCanGoWhileTheFaultRemains() {
    Map<String, Map<String, String>> sourcesByPatch =
        Map.of(
            "--- a/f\n+++ b/f\n@@ -9,4 +9,5 @@\n a\n b\n+check\n c\n d\n",
            Map.of("f", "a\nb\ncheck\nc\nd\n\nX\nb\nc\nd\n"),
            "--- a/f\n+++ b/f\n@@ -1,2 +1 @@\n a\n-eval(x)\n",
            Map.of("f", "a\neval(x, {})\n"),
            "--- a/src/demo/f.py\n+++ /dev/null\n@@ -1 +0,0 @@\n-1\n",
            Map.of("demo/f.py", "3\n"),
            edit("demo/a.py", "demo/test/client.py"),
            Map.of("demo/a.py", "2\n", "demo/test/client.py", "1\n"));
    sourcesByPatch.forEach((patch, source) ->
        assertThat(errorMessageOf(() -> apply(source, patch))).as(patch).doesNotContain("can go"));
  }

  @Test
  void treatsAModuleInAPackagesTestDirectoryAsCode() {
    assertThat(
            applyPatch(
                files("demo/test/client.py"),
                edit("src/demo/test/client.py") + create("src/demo/test/safe.py")))
        .containsOnlyKeys("demo/test/client.py", "demo/test/safe.py");
  }

  @Test
  void warnsOfASimilarPlaceAndOfAnOmittedFile() {
    String patch =
        "--- a/f\n+++ b/f\n@@ -7,5 +7,5 @@\n a\n b\n-old\n+new\n c\n d\nOnly in b/tests: a.py\n";
    assertThat(apply(Map.of("f", "a\nb\nold\nc\nd\n\nX\nb\nold\nc\nd\n"), patch).report().doubts())
        .containsExactly(
            "f:1 was changed, but the hunk may be meant for a similar place",
            "the patch names tests/a.py without its content, which `diff -N` adds");
  }

  @Test
  void warnsIfAnAddedLineIsAlreadyThere() {
    assertThat(
            apply(Map.of("f", "1\ncheck\n"), "--- a/f\n+++ b/f\n@@ -1 +1,2 @@\n 1\n+check\n")
                .report()
                .doubts())
        .singleElement()
        .asString()
        .contains("twice");
  }

  @Test
  void followsTheLineEndsOfTheSource() {
    String patch = edit("f") + create("g");
    String crlfPatch = patch.replace("\n", "\r\n");
    assertThat(applyPatch(files("f"), edit("f") + create("g").replace("\n", "\r\n")))
        .containsEntry("g", "2\r\n");
    assertThat(applyPatch(files("f"), create("g").replace("\n", "\r\n")))
        .containsEntry("g", "2\r\n");
    assertThat(applyPatch(files("f"), crlfPatch)).isEqualTo(Map.of("f", "2\n", "g", "2\n"));
    assertThat(applyPatch(Map.of("f", "1\r\n"), patch))
        .isEqualTo(Map.of("f", "2\r\n", "g", "2\r\n"));
    assertThat(applyPatch(Map.of("f", "1\r\n"), crlfPatch))
        .isEqualTo(Map.of("f", "2\r\n", "g", "2\r\n"));
  }

  /// Applying several commits to the first one must give git's own files, also without `src/`.
  @ParameterizedTest
  @ValueSource(strings = {"", "src/"})
  void appliesAllThatGitFormatPatchWrites(String removedPrefix) throws Exception {
    shell(
        """
        git init -q .; mkdir -p src/demo; cd src/demo
        seq 50 > a.py; seq 100 200 > old.py; echo gone > gone.py; : > was-empty; echo run > run.sh
        echo 1 > 'with space.py'; echo 1 > "$(printf 'na\\303\\257ve.py')"
        { printf '\\0'; seq 5000; } > delta.bin; printf '\\0gone' > gone.bin
        git add -A; git commit -qm first; git tag first
        """);
    SourceTree source = readWorkTree(removedPrefix);
    String patch =
        shell(
            """
            cd src/demo
            sed -i s/25/x/ a.py; git mv old.py new.py; sed -i s/150/x/ new.py; git rm -q gone.py gone.bin was-empty
            git add -A; git commit -qm 'Fix it' -m 'rename from the message' -m '@@ -1 +1 @@'
            : > empty; chmod +x run.sh; echo 2 | tee with*.py > "$(echo na*)"; echo tool > tool; chmod +x tool
            echo more >> delta.bin; printf '\\0new' > new.bin; sed -i s/x/y/ a.py new.py
            git add -A; git commit -qm second
            git mv new.py 'moved again.py'; git commit -qm third
            git format-patch --stdout first
            """);
    assertThat(patch).contains("\ndelta ", "\nliteral ", "rename to", "new mode");
    SourceTree patched =
        PatchApplier.apply("fix.patch", patch.getBytes(UTF_8), source, store).tree();
    assertThat(patched).isEqualTo(readWorkTree(removedPrefix));
    assertThat(
            errorMessageOf(
                () -> PatchApplier.apply("fix.patch", patch.getBytes(UTF_8), patched, store)))
        .contains("the patch can go");
  }

  /// Reads the files through git, as Java cannot name all of them in every locale.
  private SourceTree readWorkTree(String removedPrefix) throws Exception {
    TreeMap<String, Entry> entries = new TreeMap<>();
    for (String line : shell("git ls-files -sz").split("\0")) {
      entries.put(
          line.split("\t")[1].substring(removedPrefix.length()),
          new Entry.File(
              store.putText(shell("git cat-file blob " + line.split(" ")[1])),
              line.startsWith("100755")));
    }
    return new SourceTree(entries);
  }

  /// Applying the output of `diff -u OLD NEW` to the old file must reproduce the new file.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void appliesPatchesGeneratedByDiffCommand(long seedOffset) throws Exception {
    long seed = RandomSeed.VALUE + seedOffset;
    Random random = new Random(seed);
    for (int round = 0; round < 12; round++) {
      String oldText = randomText(random);
      String newText = random.nextInt(4) == 0 ? randomText(random) : mutateLines(oldText, random);
      Path oldFolder = Files.createDirectories(folder.resolve("one"));
      Path newFolder = Files.createDirectories(folder.resolve("two"));
      Files.write(oldFolder.resolve("f"), oldText.getBytes(ISO_8859_1));
      Files.write(newFolder.resolve("f"), newText.getBytes(ISO_8859_1));
      String patch = runDiff();
      if (!oldText.equals(newText)) {
        assertThat(applyPatch(Map.of("f", oldText), patch))
            .as("seed %d, round %d", seed, round)
            .isEqualTo(Map.of("f", newText));
      }
    }
  }

  private String runDiff() throws IOException, java.util.concurrent.TimeoutException {
    return new ChildProcess(
            List.of("diff", "-u", "one/f", "two/f"),
            Map.of("PATH", "/usr/bin:/bin", "LC_ALL", "C"),
            folder,
            "",
            Duration.ofMinutes(1))
        .run()
        .stdout();
  }

  private static String randomText(Random random) {
    StringBuilder text = new StringBuilder();
    int lineCount = random.nextInt(30);
    for (int i = 0; i < lineCount; i++) {
      text.append("abc".charAt(random.nextInt(3))).append(random.nextInt(3) == 0 ? "\r" : "");
      text.append(i == lineCount - 1 && random.nextBoolean() ? "" : "\n");
    }
    return text.toString();
  }

  private static String mutateLines(String text, Random random) {
    List<String> lines = new ArrayList<>(List.of(text.split("(?<=\n)")));
    for (int i = 0; i < 3; i++) {
      lines.set(random.nextInt(lines.size()), random.nextBoolean() ? "" : "changed\n");
    }
    return String.join("", lines);
  }
}
