package org.asaman.engine.host.cache;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.digest.Digest;

/// A program that uses a store like any command does, again and again.
final class StoreUser {
  private StoreUser() {}

  /// Usage: STORE ROUNDS.
  static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
      try (CacheStore store = CacheStore.open(folder)) {
        Path used = store.temporaryFolder("used");
        try (CacheStore second = CacheStore.open(folder)) {
          byte[] content =
              (ProcessHandle.current().pid() + " " + round).getBytes(StandardCharsets.UTF_8);
          Digest digest = second.put(content);
          Files.write(used.resolve("file"), store.read(digest));
        }
        Digest _ = store.putFile(used.resolve("file"));
      }
    }
  }
}
