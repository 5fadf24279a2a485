package org.asaman.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileFactCacheTest {
  @TempDir Path folder;

  /// Returns the fact that a new run has about `file`, which is `fresh` if it has to read the file.
  private String runOnce(Path file, String fresh) throws Exception {
    Thread.sleep(60);
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      FileFactCache facts = new FileFactCache(store, "test", folder);
      String fact = facts.get(file, _ -> Optional.of(fresh)).orElseThrow();
      facts.save();
      return fact;
    }
  }

  @Test
  void readsAFileAgainOnlyAfterAWriteEvenIfItsSizeAndTimeAreRestored() throws Exception {
    Path file = Files.writeString(folder.resolve("file"), "ours");
    assertThat(runOnce(file, "first")).isEqualTo("first");
    assertThat(runOnce(file, "second")).isEqualTo("first");

    FileTime time = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.writeString(file, "mine"), time);
    assertThat(runOnce(file, "third")).isEqualTo("third");
  }
}
