package org.asaman.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PerRunTempDirectoryTest {
  @TempDir Path folder;

  @Test
  void tempFolderSurvivesWhenSameProcessOpensCacheTwice() throws Exception {
    Path cacheRoot = folder.resolve("store");
    try (DiskCacheStore store = DiskCacheStore.open(cacheRoot)) {
      Path activeFolder = store.createTempFolder("used");
      try (DiskCacheStore _ = DiskCacheStore.open(cacheRoot)) {}
      ChildJvmLauncher.assertSucceeds(
          ChildJvmLauncher.prepareIn(folder)
              .start(/* unprivileged= */ false, CacheStressProgram.class, cacheRoot, 1));
      assertThat(activeFolder).isDirectory();
    }
    assertThat(cacheRoot.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void supportsConcurrentProcessesSharingCache() throws Exception {
    ChildJvmLauncher launcher = ChildJvmLauncher.prepareIn(folder);
    List<Process> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      clients.add(
          launcher.start(
              /* unprivileged= */ false, CacheStressProgram.class, folder.resolve("store"), 100));
    }
    for (Process client : clients) {
      ChildJvmLauncher.assertSucceeds(client);
    }
    assertThat(folder.resolve("store/tmp")).isEmptyDirectory();
  }

  @Test
  void deletesTempFolderOfKilledProcess() throws Exception {
    Path parent = Files.createDirectory(folder.resolve("tmp"));
    Path staleLockFile = Files.createFile(parent.resolve("left.lock"));
    Path staleFolder = Files.createDirectory(parent.resolve("left"));
    try (PerRunTempDirectory tempDirectory = PerRunTempDirectory.open(parent)) {
      assertThat(tempDirectory.createFolder("used")).exists();
      assertThat(staleLockFile).doesNotExist();
      assertThat(staleFolder).doesNotExist();
    }
    assertThat(parent).isEmptyDirectory();
  }
}
