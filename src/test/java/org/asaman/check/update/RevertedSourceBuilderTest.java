package org.asaman.check.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;
import org.junit.jupiter.api.Test;

final class RevertedSourceBuilderTest {
  @Test
  void removesEmptiedDirectoriesAndKeepsLinks() {
    Entry uploaded = new Entry.File(Digest.ofUtf8("uploaded"));
    Entry committed = new Entry.File(Digest.ofUtf8("committed"));
    Entry link = new Entry.Symlink("lib");
    Entry folder = new Entry.Folder();
    SourceTree source =
        new SourceTree(
            new TreeMap<>(
                Map.of(
                    "lib", folder, "lib/a.c", uploaded, "link", link, "docs", folder, "docs/a",
                    uploaded, "empty", folder)));
    SourceTree result =
        RevertedSourceBuilder.replace(
            source,
            Set.of("lib/a.c", "link/a.c", "docs/a", "empty/"),
            new TreeMap<>(Map.of("lib/a.c", committed, "link/a.c", committed)));
    assertThat(result.entries()).isEqualTo(Map.of("lib/a.c", committed, "link", link));
  }
}
