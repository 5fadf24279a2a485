package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Applies patches to small trees. Its texts have one character for each byte.
abstract class PatchFixture {
  @TempDir Path folder;

  DiskCacheStore store;

  @BeforeEach
  void setUp() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void tearDown() {
    store.close();
  }

  SourceTree createTree(Map<String, String> files) {
    TreeMap<String, Entry> entries = new TreeMap<>();
    files.forEach(
        (path, text) -> entries.put(path, new Entry.File(store.put(text.getBytes(ISO_8859_1)))));
    return new SourceTree(entries);
  }

  Map<String, String> readFiles(SourceTree tree) {
    Map<String, String> contents = new TreeMap<>();
    tree.entries()
        .forEach((path, entry) -> {
          if (entry instanceof Entry.File file) {
            contents.put(path, new String(store.read(file.content()), ISO_8859_1));
          }
        });
    return contents;
  }

  Map<String, String> applyPatch(Map<String, String> files, String patch) {
    return readFiles(apply(files, patch).tree());
  }

  PatchApplier.Result apply(Map<String, String> files, String patch) {
    return PatchApplier.apply("fix.patch", patch.getBytes(ISO_8859_1), createTree(files), store);
  }

  /// Returns a patch that turns the line `1` of each file into `2`.
  static String edit(String... paths) {
    return Stream.of(paths)
        .map(path -> "--- a/%s\n+++ b/%s\n@@ -1 +1 @@\n-1\n+2\n".formatted(path, path))
        .collect(Collectors.joining());
  }

  static String create(String path) {
    return "--- /dev/null\n+++ b/" + path + "\n@@ -0,0 +1 @@\n+2\n";
  }

  /// Returns files that have the single line `1`.
  static Map<String, String> files(String paths) {
    return Stream.of(paths.split(" ")).collect(Collectors.toMap(path -> path, _ -> "1\n"));
  }

  static String errorMessageOf(Runnable action) {
    return String.join(
        "\n", catchThrowableOfType(PatchException.class, action::run).explanation().lines());
  }

  String shell(String script) throws Exception {
    var result =
        new ChildProcess(
                List.of("sh", "-ec", script),
                Map.of(
                    "PATH",
                    System.getenv("PATH"),
                    "GIT_AUTHOR_NAME",
                    "demo",
                    "GIT_COMMITTER_NAME",
                    "demo",
                    "EMAIL",
                    "demo@example.org"),
                Files.createDirectories(folder.resolve("repository")),
                "",
                Duration.ofMinutes(1))
            .run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return result.stdout();
  }

  Map<String, String> applyLeniently(Map<String, String> files, String patch) {
    return readFiles(
        PatchApplier.applyLeniently(
                "fix.patch", patch.getBytes(ISO_8859_1), createTree(files), store)
            .tree());
  }
}
