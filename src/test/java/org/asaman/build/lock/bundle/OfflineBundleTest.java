package org.asaman.build.lock.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OfflineBundleTest {
  @TempDir Path tempDir;

  @Test
  void hidesFilesAndResultsOfOfflineRunFromOnlineRuns() throws Exception {
    Path content = Files.writeString(tempDir.resolve("content"), "of a bundle");
    Digest digest = Digest.ofFile(content);
    Path file = tempDir.resolve("bundle.tar");
    try (OutputStream out = Files.newOutputStream(file)) {
      CanonicalTarGzWriter.writeTar(
          out,
          new TreeMap<>(
              Map.of(OfflineBundle.memberPath("wheels", "a.whl", digest), new Item.File(content))),
          0);
    }
    Digest key = Digest.ofUtf8("a result");
    try (DiskCacheStore offline = DiskCacheStore.open(tempDir.resolve("cache"));
        DiskCacheStore online = DiskCacheStore.open(tempDir.resolve("cache"))) {
      online.putValue(key, "online");
      assertThat(OfflineBundle.importIntoCache(file, offline).has(digest.hash())).isTrue();
      assertThat(offline.findText(key)).contains("online");
      offline.putValue(key, "offline");

      assertThat(offline.findText(key)).contains("offline");
      assertThat(offline.findBySha256(digest.hash())).contains(digest);
      assertThat(online.findText(key)).contains("online");
      assertThat(online.findBySha256(digest.hash())).isEmpty();
    }
  }
}
