package org.asaman.formats.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileSnapshotTest {
  @TempDir Path folder;

  @Test
  void cachesParseResultUntilFileChanges() throws IOException {
    Path file = Files.writeString(folder.resolve("settings"), "one");
    List<String> parsedContents = new ArrayList<>();
    ScopedValue.CallableOp<Boolean, IOException> parser =
        () -> parsedContents.add(Files.readString(file));
    boolean hasChanged =
        FileSnapshot.run(() -> {
          FileSnapshot.parseCached(file, "text", parser);
          FileSnapshot.parseCached(folder.resolve("settings"), "text", parser);
          assertThat(FileSnapshot.hasChanged(file)).isFalse();
          Files.writeString(file, "longer");
          FileSnapshot.parseCached(file, "text", parser);
          return FileSnapshot.hasChanged(file);
        });
    assertThat(parsedContents).containsExactly("one", "longer");
    assertThat(hasChanged).isTrue();
  }

  @Test
  void doesNotReuseCachedPrefixForLongerRead() throws IOException {
    Path file = Files.writeString(folder.resolve("lock"), "whole");
    assertThat(
            FileSnapshot.run(() ->
                new String(FileSnapshot.read(file, 2), UTF_8)
                    + new String(FileSnapshot.read(file, 99), UTF_8)))
        .isEqualTo("whwhole");
  }

  @Test
  void tracksMissingFiles() {
    Path missingFile = folder.resolve("uv.toml");
    assertThat(
            FileSnapshot.<List<Path>, RuntimeException>run(() -> {
              FileSnapshot.track(missingFile);
              return FileSnapshot.trackedFiles();
            }))
        .containsExactly(missingFile);
  }
}
