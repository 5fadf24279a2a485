package org.asaman.host.sdist;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;
import org.asaman.host.sdist.SourceTree.Entry;
import org.junit.jupiter.api.Test;

class SourceTreeTest {
  private static final Digest CONTENT = Digest.ofUtf8("content");

  @Test
  void fileLookupIgnoresFolders() {
    SourceTree tree = tree(Map.of("a", file(), "d/b", file(), "e", new Entry.Folder()));

    assertThat(tree.findFile("a")).contains(CONTENT);
    assertThat(tree.findFile("d/b")).contains(CONTENT);
    assertThat(tree.findFile("d")).isEmpty();
    assertThat(tree.findFile("e")).isEmpty();
    assertThat(tree.findFile("f")).isEmpty();
    assertThat(tree.entries().keySet()).containsExactly("a", "d/b", "e");
  }

  @Test
  void fileLookupFollowsSymlinks() {
    SourceTree tree =
        tree(
            Map.of(
                "pyproject.toml", new Entry.Symlink("conf/toml"),
                "conf", new Entry.Symlink("deep/er"),
                "deep/er/toml", new Entry.Symlink("../../real.toml"),
                "real.toml", file(),
                "dangling", new Entry.Symlink("nothing"),
                "here", new Entry.Symlink(".")));

    assertThat(tree.findFile("pyproject.toml")).contains(CONTENT);
    assertThat(tree.findFile("here/here/pyproject.toml")).contains(CONTENT);
    assertThat(tree.findFile("dangling")).isEmpty();
  }

  @Test
  void treatsSymlinkCycleAsMissingFile() {
    SourceTree tree =
        tree(
            Map.of(
                "a",
                new Entry.Symlink("b"),
                "b",
                new Entry.Symlink("a"),
                "c",
                new Entry.Symlink("c/c")));

    assertThat(tree.findFile("a")).isEmpty();
    assertThat(tree.findFile("c")).isEmpty();
  }

  private static Entry file() {
    return new Entry.File(CONTENT);
  }

  private static SourceTree tree(Map<String, Entry> entries) {
    return new SourceTree(new TreeMap<>(entries));
  }
}
