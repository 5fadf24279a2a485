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

final class FileAccessTrackerTest {
  @TempDir Path folder;

  @Test
  void cachesParseResultUntilFileChanges() throws IOException {
    Path file = Files.writeString(folder.resolve("settings"), "one");
    List<String> parsedContents = new ArrayList<>();
    ScopedValue.CallableOp<Boolean, IOException> parser =
        () -> parsedContents.add(Files.readString(file));
    boolean hasChanged =
        FileAccessTracker.run(() -> {
          FileAccessTracker.parseCached(file, "text", parser);
          FileAccessTracker.parseCached(folder.resolve("settings"), "text", parser);
          assertThat(FileAccessTracker.hasChanged(file)).isFalse();
          Files.writeString(file, "longer");
          FileAccessTracker.parseCached(file, "text", parser);
          return FileAccessTracker.hasChanged(file);
        });
    assertThat(parsedContents).containsExactly("one", "longer");
    assertThat(hasChanged).isTrue();
  }

  @Test
  void partialReadDoesNotTruncateLaterReadOfSameFile() throws IOException {
    Path file = Files.writeString(folder.resolve("lock"), "whole");
    assertThat(
            FileAccessTracker.run(() ->
                new String(FileAccessTracker.read(file, 2), UTF_8)
                    + new String(FileAccessTracker.read(file, 99), UTF_8)))
        .isEqualTo("whwhole");
  }

  @Test
  void recordsAccessToFileThatDoesNotExist() {
    Path missingFile = folder.resolve("uv.toml");
    assertThat(
            FileAccessTracker.<List<Path>, RuntimeException>run(() -> {
              FileAccessTracker.track(missingFile);
              return FileAccessTracker.trackedFiles();
            }))
        .containsExactly(missingFile);
  }
}
