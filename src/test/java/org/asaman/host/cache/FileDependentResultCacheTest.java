package org.asaman.host.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDependentResultCacheTest {
  @TempDir Path folder;

  @Test
  void cachesFileAgainIfItWasEvictedOrModified() throws Exception {
    Path file = Files.writeString(folder.resolve("demo.tar.gz"), "first");
    Path link = Files.createSymbolicLink(folder.resolve("link.tar.gz"), file);
    while (FileDependentResultCache.fingerprint(file).isEmpty()) {
      // Wait until the file is old enough for its digest to be cached.
      Thread.sleep(100);
    }
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Digest originalDigest = FileDependentResultCache.backedBy(store).digest(file);
      assertThat(store.read(FileDependentResultCache.put(file, store)))
          .asString(UTF_8)
          .isEqualTo("first");
      assertThat(FileDependentResultCache.put(file, store)).isEqualTo(originalDigest);

      Files.delete(store.verifiedPath(originalDigest));
      assertThat(store.read(FileDependentResultCache.put(file, store)))
          .asString(UTF_8)
          .isEqualTo("first");

      assertThat(FileDependentResultCache.backedBy(store).digest(link)).isEqualTo(originalDigest);
      assertThatThrownBy(() -> FileDependentResultCache.put(link, store))
          .hasMessageContaining("not a regular file");

      FileTime mtime = Files.getLastModifiedTime(file);
      Files.setLastModifiedTime(Files.writeString(file, "other"), mtime);
      assertThat(store.read(FileDependentResultCache.put(file, store)))
          .asString(UTF_8)
          .isEqualTo("other");
    }
  }
}
