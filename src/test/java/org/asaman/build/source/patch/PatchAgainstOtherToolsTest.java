package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;

/// Applies random patches from `diff` and git, and compares the files with those that GNU patch and
/// `git apply` give.
final class PatchAgainstOtherToolsTest extends PatchFixture {
  private static final int ROUNDS = Integer.getInteger("patch.rounds", 30);
  private static final List<String> PATHS =
      List.of("setup.py", "demo/a.py", "demo/with space.py", "demo/sub/b.py", "src/c.pyx");

  /// Lines that a reader could mistake for a part of the patch, or that an editor changes.
  private static final List<String> AWKWARD_LINES =
      List.of(
          "", "", "    ", "    - ", "    pass ", "-- a/setup.py", "- ", "--", "diff --git a/x b/x");

  private static final String COMMIT =
      "git init -q --template=; git --work-tree=a add -A; git commit -qm old; git --work-tree=b add -A; git commit -qm new; ";
  private static final List<String> DIFF_COMMANDS =
      List.of(
          "diff -ruN a b || :",
          "find a -type f -exec touch -d @0 {} +; TZ=EST5 diff -rupN a b || :",
          COMMIT + "git diff HEAD~ HEAD",
          COMMIT + "git show",
          COMMIT + "git format-patch --stdout -1",
          COMMIT + "git format-patch --stdout --no-signature -1");

  private static final List<UnaryOperator<String>> WAYS_TO_SAVE =
      List.of(
          patch -> patch,
          patch -> "\u00ef\u00bb\u00bf" + patch,
          patch ->
              new String(("\uFEFF" + patch.replace("\n", "\r\n")).getBytes(UTF_16LE), ISO_8859_1),
          patch -> new String(("\uFEFF" + patch).getBytes(UTF_16BE), ISO_8859_1),
          patch -> patch.replace("\n", "\r\n") + "\u001a",
          patch -> patch.substring(0, patch.length() - 1),
          patch -> patch + "\n\n",
          patch -> patch.replaceAll("(?m)^( .*?) +$", "$1").replaceAll("(?m)^ $", ""),
          patch -> patch.replaceFirst("(\n ?)+\\z", "\n"));

  private final Random random = new Random(RandomSeed.VALUE);
  private int nextNumber;

  @Test
  void givesTheFilesOfOtherToolsOrRefuses() throws Exception {
    int comparisons = 0;
    for (int round = 0; round < ROUNDS; round++) {
      Map<String, String> oldFiles = new TreeMap<>();
      Map<String, String> newFiles = new TreeMap<>();
      Map<String, String> driftedFiles = new TreeMap<>();
      createFiles(oldFiles, newFiles);
      oldFiles.forEach(
          (path, text) -> driftedFiles.put(path, random.nextInt(3) == 0 ? mutate(text) : text));
      // At the edge of a file, GNU patch's fuzz may ignore all context, which asaman never does.
      int fuzz = random.nextBoolean() ? 2 : 0;
      if (fuzz > 0) {
        Stream.of(oldFiles, newFiles, driftedFiles)
            .forEach(files -> files.replaceAll((_, text) -> "h\ne\nad\n" + text + "\nt\na\nil\n"));
      }
      Path directory = folder.resolve("repository/" + round);
      write(directory.resolve("a"), oldFiles);
      write(directory.resolve("b"), newFiles);
      write(directory.resolve("patch"), driftedFiles);
      write(directory.resolve("git"), driftedFiles);
      String enter = "cd " + round + "; ";
      String patch =
          shell(enter + "(" + DIFF_COMMANDS.get(round % DIFF_COMMANDS.size()) + ") | tee fix");
      String acceptingTools =
          shell(
              enter
                  + """
                  rm -rf .git; patch --version >&2; export GIT_CEILING_DIRECTORIES="$PWD"
                  if patch -d patch -p1 -f -F%d --no-backup-if-mismatch < fix >&2; then echo patch; fi
                  if git -C git apply ../fix; then echo git; fi
                  """
                      .formatted(fuzz));
      for (UnaryOperator<String> save : WAYS_TO_SAVE) {
        String savedPatch = save.apply(patch);
        assertThat(applyPatch(oldFiles, savedPatch)).as(savedPatch).isEqualTo(newFiles);
        for (String tool : acceptingTools.lines().toList()) {
          try {
            assertThat(applyPatch(driftedFiles, savedPatch))
                .as("%s applied to %s:%n%s", tool, driftedFiles, savedPatch)
                .isEqualTo(read(directory.resolve(tool)));
            comparisons++;
          } catch (PatchException _) {
            // asaman allows less drift than GNU patch.
          }
        }
      }
    }
    assertThat(comparisons).isGreaterThan(ROUNDS);
  }

  /// The first file is always edited. The others may also be created, deleted or kept.
  private void createFiles(Map<String, String> oldFiles, Map<String, String> newFiles) {
    for (String path : PATHS) {
      String text = createText();
      int choice = path.equals(PATHS.getFirst()) ? 0 : random.nextInt(6);
      if (choice != 3) {
        oldFiles.put(path, text);
      }
      if (choice != 4) {
        newFiles.put(path, choice < 3 ? "first = " + nextNumber++ + "\n" + mutate(text) : text);
      }
    }
  }

  /// Most lines are unique, as the tools choose differently among equal places.
  private String createText() {
    StringBuilder text = new StringBuilder();
    for (int count = 1 + random.nextInt(25); count > 0; count--) {
      text.append(createLine());
      if (random.nextInt(3) == 0) {
        text.append(AWKWARD_LINES.get(random.nextInt(AWKWARD_LINES.size()))).append('\n');
      }
    }
    return text + (random.nextInt(5) == 0 ? "last = " + nextNumber++ : "");
  }

  private String createLine() {
    return (random.nextInt(6) == 0 ? "def f%d():\n" : "    x = %d\n").formatted(nextNumber++);
  }

  private String mutate(String text) {
    List<String> lines = new ArrayList<>(Hunk.splitLines(text.getBytes(ISO_8859_1)));
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      int index = random.nextInt(lines.size());
      if (random.nextBoolean()) {
        lines.set(index, random.nextBoolean() ? "" : createLine());
      } else {
        lines.add(index, createLine());
      }
    }
    return String.join("", lines);
  }

  private static void write(Path directory, Map<String, String> files) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = directory.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
  }

  private static Map<String, String> read(Path directory) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        files.put(directory.relativize(path).toString(), Files.readString(path));
      }
    }
    return files;
  }
}
