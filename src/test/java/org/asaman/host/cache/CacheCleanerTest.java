package org.asaman.host.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.CacheCleaner.RepairResult;
import org.asaman.host.cache.CacheCleaner.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheCleanerTest {
  private static final Duration NO_AGE_LIMIT = Duration.ofDays(20_000);
  private static final int BLOCK_BYTES = 4096;

  @TempDir Path folder;

  @Test
  void evictsLeastRecentlyUsedFirst() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest first = put(store, "first");
      Digest second = put(store, "second");
      Digest third = put(store, "third");

      Size removedSize = store.cleaner().prune(NO_AGE_LIMIT, 2 * BLOCK_BYTES);

      assertThat(removedSize).isEqualTo(new Size(1, BLOCK_BYTES));
      assertThat(List.of(first, second, third).stream().map(store::has))
          .containsExactly(false, true, true);
      assertThat(store.cleaner().prune(Duration.ZERO, Long.MAX_VALUE).count()).isEqualTo(2);
      assertThat(store.cleaner().sizesBySection()).containsEntry("cas", Size.NONE);
    }
  }

  @Test
  void keepsEntriesUsedByActiveRuns() throws Exception {
    try (DiskCacheStore activeStore = DiskCacheStore.open(folder);
        DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest usedBlob = put(activeStore, "used");
      Digest key = Digest.ofUtf8("question");
      activeStore.putValue(key, usedBlob);
      Path tempTree = Files.createDirectory(activeStore.createTempFolder("made").resolve("tree"));
      Path tree = activeStore.commitFolder(tempTree, "trees", "tree");

      assertThat(store.cleaner().prune(Duration.ZERO, 0)).isEqualTo(Size.NONE);
      assertThat(store.cleaner().repair()).isEqualTo(new RepairResult(0, 1));

      assertThat(activeStore.findDigest(key)).contains(usedBlob);
      assertThat(activeStore.read(usedBlob)).asString().isEqualTo("used");
      assertThat(tree).isDirectory();
    }
  }

  @Test
  void prunesSafelyWhileAnotherProcessUsesCache() throws Exception {
    ChildJvmLauncher launcher = ChildJvmLauncher.prepareIn(folder);
    Path root = folder.resolve("store");
    Process client = launcher.start(/* unprivileged= */ false, CacheStressProgram.class, root, 300);
    int removedCount = 0;
    while (client.isAlive()) {
      try (DiskCacheStore store = DiskCacheStore.open(root)) {
        removedCount += store.cleaner().prune(Duration.ZERO, 0).count();
      }
    }
    ChildJvmLauncher.assertSucceeds(client);
    assertThat(removedCount).isPositive();
  }

  @Test
  void evictsNothingAfterSystemClockIsSetBack() throws Exception {
    try (DiskCacheStore activeStore = DiskCacheStore.open(folder);
        DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest usedBlob = put(activeStore, "used");
      for (Path lockFile : DirectoryLister.globUntracked(folder.resolve("tmp"), "*.lock")) {
        Process _ =
            new ProcessBuilder("touch", "-d", "tomorrow", lockFile.toString())
                .start()
                .onExit()
                .get();
      }
      assertThat(store.cleaner().prune(Duration.ZERO, 0)).isEqualTo(Size.NONE);
      assertThat(activeStore.has(usedBlob)).isTrue();
    }
  }

  @Test
  void pruneIgnoresStrayFiles() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest _ = put(store, "content");
      Path strayFile = Files.writeString(folder.resolve("cas/.DS_Store"), "x");
      assertThat(store.cleaner().prune(Duration.ZERO, 0).count()).isEqualTo(1);
      assertThat(strayFile).exists();
    }
  }

  @Test
  void sizeLimitCheckDoesNotThrowOnInterruptedThread() {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Thread.currentThread().interrupt();
      store.enforceSizeLimit(/* idle= */ true);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void repairRemovesOnlyCorruptBlobs() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest intactBlob = put(store, "whole");
      Digest corruptBlob = put(store, "damaged");
      Path file = store.verifiedPath(corruptBlob);
      Files.delete(file);
      Files.writeString(file, "damages");

      assertThat(store.cleaner().repair()).isEqualTo(new RepairResult(1, 0));

      assertThat(store.has(corruptBlob)).isFalse();
      assertThat(store.read(intactBlob)).asString().isEqualTo("whole");
    }
  }

  @Test
  void treatsCorruptValueAsCacheMiss() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest key = Digest.ofUtf8("question");
      store.putValue(key, "answer".getBytes(UTF_8));
      assertThat(store.findValue(key))
          .hasValueSatisfying(value -> assertThat(value).asString().isEqualTo("answer"));
      Path file = folder.resolve("ac").resolve(key.hash().substring(0, 2)).resolve(key.hash());
      byte[] entryBytes = Files.readAllBytes(file);
      for (int length : List.of(0, 5, 32, entryBytes.length - 1)) {
        Files.write(file, java.util.Arrays.copyOf(entryBytes, length));
        assertThat(store.findValue(key)).as("%d bytes", length).isEmpty();
      }
      entryBytes[entryBytes.length - 1] ^= 1;
      Files.write(file, entryBytes);
      assertThat(store.findValue(key)).isEmpty();
    }
  }

  @Test
  void enforcesSizeLimitOncePerDay() throws Exception {
    Digest digest;
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      digest = put(store, "content");
      assertThat(store.cleaner().readSizeLimit()).isEqualTo(20_000_000_000L);
      store.cleaner().writeSizeLimit(0);
    }
    DiskCacheStore.open(folder).close();
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      assertThat(store.has(digest)).isTrue();
      FileTime yesterday = FileTime.from(Instant.now().minus(Duration.ofHours(25)));
      Files.setLastModifiedTime(folder.resolve("limit"), yesterday);
    }
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      assertThat(store.has(digest)).isFalse();
      assertThat(store.cleaner().readSizeLimit()).isZero();
    }
  }

  /// Stores a blob after a short sleep, so that it gets a distinct timestamp despite the file
  /// system's coarse clock.
  private static Digest put(DiskCacheStore store, String content) throws InterruptedException {
    Thread.sleep(20);
    return store.put(content.getBytes(UTF_8));
  }

  @Test
  void removesAllHardLinksOfFileToFreeItsSpace() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Path packageFolder = Files.createDirectory(folder.resolve("trees/package"));
      Path root = Files.createDirectory(folder.resolve("roots/root"));
      Files.createLink(
          root.resolve("cc"), Files.writeString(packageFolder.resolve("cc"), "shared"));

      assertThat(store.cleaner().prune(Duration.ofDays(1), BLOCK_BYTES / 2))
          .isEqualTo(new Size(2, BLOCK_BYTES));
    }
  }

  @Test
  void countsHardLinkedFileOnce() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      Path firstTree = Files.createDirectory(folder.resolve("trees/one"));
      Path secondTree = Files.createDirectory(folder.resolve("trees/two"));
      Files.createLink(
          secondTree.resolve("a.py"), Files.writeString(firstTree.resolve("a.py"), "shared"));
      store.materialize(put(store, "blob"), firstTree.resolve("b.py"));

      assertThat(store.cleaner().sizesBySection())
          .containsEntry("trees", new Size(2, BLOCK_BYTES + BLOCK_BYTES / 2))
          .containsEntry("cas", new Size(1, BLOCK_BYTES / 2));
    }
  }
}
