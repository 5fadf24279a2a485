package org.asaman.build.execution.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.OperatingSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildInputCopierTest {
  @TempDir Path folder;

  private Path copyInputs(OperatingSystem operatingSystem) throws IOException {
    Path buildDirectory = Files.createDirectory(folder.resolve("box"));
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      MerkleTreeBuilder tree = new MerkleTreeBuilder();
      tree.addExecutable("input/tools/run", store.put("run".getBytes(UTF_8)));
      tree.addSymlink("input/a", "data");
      tree.addSymlink("input/data", "tools");
      tree.addSymlink("input/tools/again", "run");
      tree.addSymlink("input/circle", ".");
      tree.addSymlink("input/outside", "../../store/CACHEDIR.TAG");
      new BuildInputCopier(store, buildDirectory, operatingSystem)
          .copyInputs(tree.store(store), Map.of());
    }
    return buildDirectory;
  }

  @Test
  void preservesSymlinksAndExecutableBitOnUnix() throws IOException {
    Path input = copyInputs(OperatingSystem.MACOS).resolve("input");
    assertThat(input.resolve("a")).isSymbolicLink();
    assertThat(input.resolve("a/again")).hasContent("run").isExecutable();
  }

  @Test
  void emulatesSymlinksAndExecutableBitOnWindows() throws IOException {
    Path buildDirectory = copyInputs(OperatingSystem.WINDOWS);
    assertThat(buildDirectory.resolve("input").toFile().list())
        .containsExactlyInAnyOrder("a", "data", "tools");
    assertThat(buildDirectory.resolve("input/a/again")).hasContent("run");
    assertThat(Files.isSymbolicLink(buildDirectory.resolve("input/a"))).isFalse();
    assertThat(Files.readAllLines(buildDirectory.resolve("executables")))
        .hasSize(6)
        .contains("input/a/again");
  }
}
