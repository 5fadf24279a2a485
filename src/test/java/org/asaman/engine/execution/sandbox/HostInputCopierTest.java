package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.MerkleTreeBuilder;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.cache.CacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostInputCopierTest {
  @TempDir Path folder;

  private Path write(OperatingSystem system) throws IOException {
    Path box = Files.createDirectory(folder.resolve("box"));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      MerkleTreeBuilder tree = new MerkleTreeBuilder();
      tree.executableFile("input/tools/run", store.put("run".getBytes(UTF_8)));
      tree.symlink("input/a", "data");
      tree.symlink("input/data", "tools");
      tree.symlink("input/tools/again", "run");
      tree.symlink("input/circle", ".");
      tree.symlink("input/outside", "../../store/CACHEDIR.TAG");
      new HostInputCopier(store, box, system).write(tree.store(store), Map.of());
    }
    return box;
  }

  @Test
  void keepsLinksAndModesWhereTheSystemHasThem() throws IOException {
    Path input = write(OperatingSystem.MACOS).resolve("input");
    assertThat(input.resolve("a")).isSymbolicLink();
    assertThat(input.resolve("a/again")).hasContent("run").isExecutable();
  }

  @Test
  void copiesWhatLinksLeadToAndListsExecutablesOnWindows() throws IOException {
    Path box = write(OperatingSystem.WINDOWS);
    assertThat(box.resolve("input").toFile().list())
        .containsExactlyInAnyOrder("a", "data", "tools");
    assertThat(box.resolve("input/a/again")).hasContent("run");
    assertThat(Files.isSymbolicLink(box.resolve("input/a"))).isFalse();
    assertThat(Files.readAllLines(box.resolve("executables"))).hasSize(6).contains("input/a/again");
  }
}
