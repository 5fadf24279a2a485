package org.asaman.engine.host.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostFilesTest {
  @TempDir Path folder;

  @Test
  void storesAKnownFileAgainIfItIsLostOrHasChanged() throws Exception {
    Path file = Files.writeString(folder.resolve("demo.tar.gz"), "first");
    Path link = Files.createSymbolicLink(folder.resolve("link.tar.gz"), file);
    while (HostFiles.identity(file).isEmpty()) {
      Thread.sleep(100); // a new file is never remembered
    }
    try (Store store = Store.open(folder.resolve("store"))) {
      Digest first = HostFiles.remembered(store).digest(file);
      assertThat(store.read(HostFiles.put(file, store))).asString(UTF_8).isEqualTo("first");
      assertThat(HostFiles.put(file, store)).isEqualTo(first);

      Files.delete(store.path(first));
      assertThat(store.read(HostFiles.put(file, store))).asString(UTF_8).isEqualTo("first");

      assertThat(HostFiles.remembered(store).digest(link)).isEqualTo(first);
      assertThatThrownBy(() -> HostFiles.put(link, store))
          .hasMessageContaining("not a regular file");

      FileTime time = Files.getLastModifiedTime(file);
      Files.setLastModifiedTime(Files.writeString(file, "other"), time);
      assertThat(store.read(HostFiles.put(file, store))).asString(UTF_8).isEqualTo("other");
    }
  }
}
