package org.asaman.engine.host.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.asaman.engine.host.cache.CacheCleaner.Repaired;
import org.asaman.engine.host.cache.CacheCleaner.Size;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.FolderListing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheCleanerTest {
  private static final Duration EVER = Duration.ofDays(20_000);
  private static final int BLOCK = 4096;

  @TempDir Path folder;

  @Test
  void whatWasUsedLongestAgoGoesFirst() throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest first = put(store, "first");
      Digest second = put(store, "second");
      Digest third = put(store, "third");

      Size removed = store.cleaning().prune(EVER, 2 * BLOCK);

      assertThat(removed).isEqualTo(new Size(1, BLOCK));
      assertThat(List.of(first, second, third).stream().map(store::has))
          .containsExactly(false, true, true);
      assertThat(store.cleaning().prune(Duration.ZERO, Long.MAX_VALUE).count()).isEqualTo(2);
      assertThat(store.cleaning().sizes()).containsEntry("cas", Size.NONE);
    }
  }

  @Test
  void whatRunningCommandsUseStays() throws Exception {
    try (CacheStore running = CacheStore.open(folder);
        CacheStore store = CacheStore.open(folder)) {
      Digest used = put(running, "used");
      Digest key = Digest.ofUtf8("question");
      running.cache(key, used);
      Path made = Files.createDirectory(running.temporaryFolder("made").resolve("tree"));
      Path tree = running.keepFolder(made, "trees", "tree");

      assertThat(store.cleaning().prune(Duration.ZERO, 0)).isEqualTo(Size.NONE);
      assertThat(store.cleaning().repair()).isEqualTo(new Repaired(0, 1));

      assertThat(running.cachedDigest(key)).contains(used);
      assertThat(running.read(used)).asString().isEqualTo("used");
      assertThat(tree).isDirectory();
    }
  }

  @Test
  void oneProcessAfterTheOtherCleansWhileOthersWork() throws Exception {
    JavaProcess java = JavaProcess.in(folder);
    Path root = folder.resolve("store");
    Process user = java.start(/* ordinary= */ false, StoreUser.class, root, 300);
    int removed = 0;
    while (user.isAlive()) {
      try (CacheStore store = CacheStore.open(root)) {
        removed += store.cleaning().prune(Duration.ZERO, 0).count();
      }
    }
    JavaProcess.finish(user);
    assertThat(removed).isPositive();
  }

  @Test
  void whatARunThatBeganInTheFutureUsesStays() throws Exception {
    try (CacheStore running = CacheStore.open(folder);
        CacheStore store = CacheStore.open(folder)) {
      Digest used = put(running, "used");
      for (Path lock : FolderListing.globUntracked(folder.resolve("tmp"), "*.lock")) {
        Process _ =
            new ProcessBuilder("touch", "-d", "tomorrow", lock.toString()).start().onExit().get();
      }
      assertThat(store.cleaning().prune(Duration.ZERO, 0)).isEqualTo(Size.NONE);
      assertThat(running.has(used)).isTrue();
    }
  }

  @Test
  void whatIsNoneOfItsOwnIsLeftAlone() throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest _ = put(store, "content");
      Path stray = Files.writeString(folder.resolve("cas/.DS_Store"), "x");
      assertThat(store.cleaning().prune(Duration.ZERO, 0).count()).isEqualTo(1);
      assertThat(stray).exists();
    }
  }

  @Test
  void anInterruptedThreadIsNoFaultOfTheStore() {
    try (CacheStore store = CacheStore.open(folder)) {
      Thread.currentThread().interrupt();
      store.keepLimit(/* idle= */ true);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void damageIsFoundAndRemoved() throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest whole = put(store, "whole");
      Digest damaged = put(store, "damaged");
      Path file = store.path(damaged);
      Files.delete(file);
      Files.writeString(file, "damages");

      assertThat(store.cleaning().repair()).isEqualTo(new Repaired(1, 0));

      assertThat(store.has(damaged)).isFalse();
      assertThat(store.read(whole)).asString().isEqualTo("whole");
    }
  }

  @Test
  void anAnswerThatWasDamagedIsNone() throws IOException {
    try (CacheStore store = CacheStore.open(folder)) {
      Digest key = Digest.ofUtf8("question");
      store.cache(key, "answer".getBytes(UTF_8));
      assertThat(store.cached(key))
          .hasValueSatisfying(a -> assertThat(a).asString().isEqualTo("answer"));
      Path file = folder.resolve("ac").resolve(key.hash().substring(0, 2)).resolve(key.hash());
      byte[] stored = Files.readAllBytes(file);
      for (int length : List.of(0, 5, 32, stored.length - 1)) {
        Files.write(file, java.util.Arrays.copyOf(stored, length));
        assertThat(store.cached(key)).as("%d bytes", length).isEmpty();
      }
      stored[stored.length - 1] ^= 1;
      Files.write(file, stored);
      assertThat(store.cached(key)).isEmpty();
    }
  }

  @Test
  void aRunKeepsTheLimitOnceADay() throws Exception {
    Digest content;
    try (CacheStore store = CacheStore.open(folder)) {
      content = put(store, "content");
      assertThat(store.cleaning().limit()).isEqualTo(20_000_000_000L);
      store.cleaning().limit(0);
    }
    CacheStore.open(folder).close();
    try (CacheStore store = CacheStore.open(folder)) {
      assertThat(store.has(content)).isTrue();
      FileTime yesterday = FileTime.from(Instant.now().minus(Duration.ofHours(25)));
      Files.setLastModifiedTime(folder.resolve("limit"), yesterday);
    }
    try (CacheStore store = CacheStore.open(folder)) {
      assertThat(store.has(content)).isFalse();
      assertThat(store.cleaning().limit()).isZero();
    }
  }

  /// The clock of file systems is coarse.
  private static Digest put(CacheStore store, String content) throws InterruptedException {
    Thread.sleep(20);
    return store.put(content.getBytes(UTF_8));
  }

  @Test
  void aFileIsFreedOnlyWithItsLastName() throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
      Path unpacked = Files.createDirectory(folder.resolve("trees/package"));
      Path root = Files.createDirectory(folder.resolve("roots/root"));
      Files.createLink(root.resolve("cc"), Files.writeString(unpacked.resolve("cc"), "shared"));

      assertThat(store.cleaning().prune(Duration.ofDays(1), BLOCK / 2))
          .isEqualTo(new Size(2, BLOCK));
    }
  }

  @Test
  void aFileWithSeveralNamesCountsOnce() throws Exception {
    try (CacheStore store = CacheStore.open(folder)) {
      Path one = Files.createDirectory(folder.resolve("trees/one"));
      Path two = Files.createDirectory(folder.resolve("trees/two"));
      Files.createLink(two.resolve("a.py"), Files.writeString(one.resolve("a.py"), "shared"));
      store.place(put(store, "blob"), one.resolve("b.py"));

      assertThat(store.cleaning().sizes())
          .containsEntry("trees", new Size(2, BLOCK + BLOCK / 2))
          .containsEntry("cas", new Size(1, BLOCK / 2));
    }
  }
}
