package org.asaman.engine.source.sdist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceTreeEditorTest {
  @TempDir Path folder;

  private DiskCacheStore store;

  @BeforeEach
  void setUp() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void tearDown() {
    store.close();
  }

  private SourceTree createTree(Map<String, String> files) {
    TreeMap<String, Entry> entries = new TreeMap<>();
    files.forEach(
        (path, text) -> entries.put(path, new Entry.File(store.put(text.getBytes(ISO_8859_1)))));
    return new SourceTree(entries);
  }

  private Map<String, String> readFiles(SourceTree tree) {
    Map<String, String> contents = new TreeMap<>();
    tree.entries()
        .forEach((path, entry) -> {
          if (entry instanceof Entry.File file) {
            contents.put(path, new String(store.read(file.content()), ISO_8859_1));
          }
        });
    return contents;
  }

  private Map<String, String> applyPatch(Map<String, String> files, String patch) {
    SourceTreeEditor editor = new SourceTreeEditor(createTree(files), store);
    editor.applyPatch(patch.getBytes(ISO_8859_1));
    return readFiles(editor.build());
  }

  private static String errorMessageOf(Runnable action) {
    return catchThrowableOfType(IllegalArgumentException.class, action::run).getMessage();
  }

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
  void appliesGitFormatPatchWithNonAsciiFileName() {
    SourceTreeEditor editor =
        new SourceTreeEditor(createTree(Map.of("na\u00efve.py", "1\n")), store);

    editor.applyPatch(
        "--- a/na\u00efve.py\n+++ b/na\u00efve.py\n@@ -1 +1 @@\n-1\n+2\n-- \n2.39.5\n"
            .getBytes(java.nio.charset.StandardCharsets.UTF_8));

    assertThat(readFiles(editor.build())).isEqualTo(Map.of("na\u00efve.py", "2\n"));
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
          --- a/f\\n+++ b/f\\n@@ -1 +1 @@\\n-two\\n+2         | 'f': hunk 1 (line 1) does not match
          --- a/g\\n+++ b/g\\n@@ -1 +1 @@\\n-two\\n+2         | the source has no file 'g'
          --- a/f\\n+++ b/g\\n@@ -1 +1 @@\\n-one\\n+2         | renaming 'f' to 'g' is not supported
          --- /dev/null\\n+++ b/f\\n@@ -0,0 +1 @@\\n+x        | 'f' already exists
          --- /dev/null\\n+++ b/f/g\\n@@ -0,0 +1 @@\\n+x      | 'f' exists in the source, but is not a directory
          --- a/f\\n+++ /dev/null\\n@@ -1 +0,0 @@\\n-one      | the patch deletes 'f', but does not list all
          --- a/f\\n+++ b/f\\n@@ -1 +1 @@\\n-one\\n+2\\n+3     | line 6: the hunk has more lines
          diff --git a/x b/x\\nnew file mode 100644\\nindex 0..1 | line 4: creating or deleting an empty file (the last one)
          diff --git a/x b/x\\nnew file mode 100644\\ndiff --git a/f b/f | line 3: creating or deleting an empty file (the previous one)
          new file mode 100755                              | line 1: 'new file mode 100755' is not supported
          new file mode 120000                              | line 1: 'new file mode 120000' is not supported
          --- /dev/null\\n+++ "b/na\\303\\257ve"\\n@@ -0,0 +1 @@\\n+x | line 3: '"b/na\\303\\257ve"' must be an unquoted path inside
          --- a/f\\n+++ b/../../x\\n@@ -1 +1 @@\\n-one\\n+2     | line 3: 'b/../../x' must be an unquoted path inside
          rename from f\\nrename to g                       | line 1: 'rename from f' is not supported
          GIT binary patch                                  | line 1: 'GIT binary patch' is not supported
          """)
  void rejectsMalformedOrConflictingPatches(String patch, String expectedMessage) {
    assertThat(
            errorMessageOf(
                () -> applyPatch(Map.of("f", "one\nmore\n"), patch.replace("\\n", "\n") + "\n")))
        .startsWith(expectedMessage);
  }

  @Test
  void refusesToOverwriteExistingFileOrFolder() {
    SourceTreeEditor editor = new SourceTreeEditor(createTree(Map.of("a/b", "1")), store);

    assertThat(errorMessageOf(() -> editor.addFile("a/b", store.put(new byte[0]))))
        .contains("already exists");
    assertThat(errorMessageOf(() -> editor.addFile("a", store.put(new byte[0]))))
        .contains("already exists");
    assertThat(errorMessageOf(() -> editor.addFile("a/b/c", store.put(new byte[0]))))
        .contains("is not a directory");
    assertThat(errorMessageOf(() -> editor.addTree("a", createTree(Map.of("x", "2")))))
        .contains("already exists");
    editor.addTree("a/sub", createTree(Map.of("x/y", "2")));
    assertThat(readFiles(editor.build())).isEqualTo(Map.of("a/b", "1", "a/sub/x/y", "2"));
  }

  /// Applying the output of `diff -u OLD NEW` to the old file must reproduce the new file.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void appliesPatchesGeneratedByDiffCommand(long seed) throws Exception {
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
