package org.asaman.host.sdist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SourceTree.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private static String errorMessageOf(Runnable action) {
    return catchThrowableOfType(IllegalArgumentException.class, action::run).getMessage();
  }

  @Test
  void refusesToOverwriteExistingFileOrFolder() {
    SourceTreeEditor editor = new SourceTreeEditor(createTree(Map.of("a/b", "1")));

    assertThat(errorMessageOf(() -> editor.addFile("a/b", new Entry.File(store.put(new byte[0])))))
        .contains("already exists");
    assertThat(errorMessageOf(() -> editor.addFile("a", new Entry.File(store.put(new byte[0])))))
        .contains("already exists");
    assertThat(
            errorMessageOf(() -> editor.addFile("a/b/c", new Entry.File(store.put(new byte[0])))))
        .contains("is not a directory");
    assertThat(errorMessageOf(() -> editor.addTree("a", createTree(Map.of("x", "2")))))
        .contains("already exists");
    editor.addTree("a/sub", createTree(Map.of("x/y", "2")));
    assertThat(readFiles(editor.build())).isEqualTo(Map.of("a/b", "1", "a/sub/x/y", "2"));
  }
}
