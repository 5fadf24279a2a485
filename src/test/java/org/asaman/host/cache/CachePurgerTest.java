package org.asaman.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.CachePurger.Scope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CachePurgerTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"ENVIRONMENTS, true, true", "ALL_BUT_RESULTS, false, true", "ALL, false, false"})
  void removesItsScopeAndKeepsWhatCannotBeRestored(
      Scope scope, boolean keepsDownload, boolean keepsWheel) throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("cache"))) {
      Digest download = store.putText("sdist");
      store.indexBySha256(download);
      Digest wheel = store.putText("built wheel");
      Path tree = store.commitFolder(store.createTempFolder("made"), "trees", "tree");
      Path backup = store.backUp(Files.writeString(folder.resolve("old.whl"), "old"));
      Path foreignFile = Files.createFile(store.root().resolve("notes.txt"));
      Files.createSymbolicLink(store.root().resolve("roots/link"), folder);
      store.cleaner().writeSizeLimit(5_000_000);

      assertThat(store.purger().purgeUnlessInUse(scope)).isPresent();

      assertThat(store.has(download)).isEqualTo(keepsDownload);
      assertThat(store.has(wheel)).isEqualTo(keepsWheel);
      assertThat(tree).doesNotExist();
      assertThat(List.of(backup, foreignFile, folder.resolve("old.whl"))).allMatch(Files::exists);
      assertThat(store.cleaner().readSizeLimit()).isEqualTo(5_000_000);
      assertThat(store.has(store.putText("new"))).isTrue();
    }
  }

  @Test
  void removesEntriesOfRunningCommandOnlyByForce() throws IOException {
    try (DiskCacheStore running = DiskCacheStore.open(folder);
        DiskCacheStore store = DiskCacheStore.open(folder)) {
      Digest blob = running.putText("used");

      assertThat(store.purger().purgeUnlessInUse(Scope.ALL)).isEmpty();
      assertThat(running.has(blob)).isTrue();

      assertThat(store.purger().purgeByForce(Scope.ALL).count()).isOne();
      assertThat(running.has(blob)).isFalse();
    }
  }
}
