package org.asaman.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunInputsTest {
  @TempDir Path cache;
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"manifest.json, true", "module.py, false", "added.pth, false"})
  void isNotReusableIfAnotherFileChangesDuringCheck(String name, boolean isCacheable)
      throws Exception {
    Files.writeString(folder.resolve("module.py"), "");
    try (DiskCacheStore store = DiskCacheStore.open(cache)) {
      RunInputs inputs = new RunInputs(store, Map.of());
      inputs.trackWrite(folder);
      // The kernel advances file times only every few milliseconds.
      Thread.sleep(20);
      Files.writeString(folder.resolve(name), "MARKER = 1");
      inputs.trackChecked(folder, folder.resolve("manifest.json"));
      assertThat(
              inputs
                  .snapshot()
                  .map(snapshot -> snapshot.trees().get(folder))
                  .equals(TreeSnapshot.take(folder)))
          .isEqualTo(isCacheable);
    }
  }

  @Test
  void isUncacheableWhileFileThatMustBeMissingExists() throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(cache)) {
      RunInputs inputs = new RunInputs(store, Map.of());
      inputs.requireMissing(folder.resolve("lock"));
      assertThat(inputs.snapshot()).isPresent();
      inputs.requireMissing(Files.createFile(folder.resolve("lock")));
      assertThat(inputs.snapshot()).isEmpty();
    }
  }
}
