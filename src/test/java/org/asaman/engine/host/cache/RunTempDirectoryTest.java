package org.asaman.engine.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunTempDirectoryTest {
  @TempDir Path folder;

  @Test
  void anotherProcessKeepsWhatThisOneUsesThoughItOpenedTheStoreTwice() throws Exception {
    Path shared = folder.resolve("store");
    try (CacheStore first = CacheStore.open(shared)) {
      Path used = first.temporaryFolder("used");
      try (CacheStore _ = CacheStore.open(shared)) {}
      JavaProcess.finish(
          JavaProcess.in(folder).start(/* ordinary= */ false, StoreUser.class, shared, 1));
      assertThat(used).isDirectory();
    }
    assertThat(shared.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void manyProcessesShareAStore() throws Exception {
    JavaProcess java = JavaProcess.in(folder);
    List<Process> users = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      users.add(java.start(/* ordinary= */ false, StoreUser.class, folder.resolve("store"), 100));
    }
    for (Process user : users) {
      JavaProcess.finish(user);
    }
    assertThat(folder.resolve("store/tmp")).isEmptyDirectory();
  }

  @Test
  void whatAKilledProcessLeftIsSwept() throws Exception {
    Path parent = Files.createDirectory(folder.resolve("tmp"));
    Path left = Files.createFile(parent.resolve("left.lock"));
    Path work = Files.createDirectory(parent.resolve("left"));
    try (RunTempDirectory live = RunTempDirectory.open(parent)) {
      assertThat(live.newFolder("used")).exists();
      assertThat(left).doesNotExist();
      assertThat(work).doesNotExist();
    }
    assertThat(parent).isEmptyDirectory();
  }
}
