package org.asaman.host.cache;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.digest.Digest;

/// A program that repeatedly opens, writes and reads a cache, for tests of concurrent processes.
final class CacheStressProgram {
  private CacheStressProgram() {}

  /// Takes two arguments: the cache directory and the number of rounds.
  static void main(String[] arguments) throws IOException {
    Path cacheRoot = Path.of(arguments[0]);
    for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
      try (DiskCacheStore store = DiskCacheStore.open(cacheRoot)) {
        Path tempFolder = store.createTempFolder("used");
        try (DiskCacheStore secondStore = DiskCacheStore.open(cacheRoot)) {
          byte[] content =
              (ProcessHandle.current().pid() + " " + round).getBytes(StandardCharsets.UTF_8);
          Digest digest = secondStore.put(content);
          Files.write(tempFolder.resolve("file"), store.read(digest));
        }
        Digest _ = store.putFile(tempFolder.resolve("file"));
      }
    }
  }
}
