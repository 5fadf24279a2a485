package org.asaman.build.conda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CondaFileLocatorTest {
  @Test
  void rejectsWholePackageAfterFindingOneCorruptFile(@TempDir Path cache) throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(cache)) {
      Path folder = store.createTempFolder("package");
      MerkleTreeBuilder tree = new MerkleTreeBuilder();
      List<String> names = List.of("damaged", "sound");
      for (String name : names) {
        Files.writeString(folder.resolve(name), "sound");
        tree.addFile(name, Digest.ofUtf8(name));
      }
      CondaFileLocator fileLocator = new CondaFileLocator(store);
      fileLocator.addPackage(tree.store(store), folder, /* verified= */ false);
      assertThat(fileLocator.readText(Digest.ofUtf8("sound"))).isEqualTo("sound");
      for (String name : names) {
        assertThatThrownBy(() -> fileLocator.readText(Digest.ofUtf8(name)))
            .hasMessageContaining("was changed in the cache");
      }
    }
  }
}
