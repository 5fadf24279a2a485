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
  void aFileIsParsedOnceUntilItChanges() throws IOException {
    Path file = Files.writeString(folder.resolve("settings"), "one");
    List<String> parsed = new ArrayList<>();
    ScopedValue.CallableOp<Boolean, IOException> parser = () -> parsed.add(Files.readString(file));
    boolean changed =
        FileSnapshot.during(() -> {
          FileSnapshot.parse(file, "text", parser);
          FileSnapshot.parse(folder.resolve("settings"), "text", parser);
          assertThat(FileSnapshot.hasChanged(file)).isFalse();
          Files.writeString(file, "longer");
          FileSnapshot.parse(file, "text", parser);
          return FileSnapshot.hasChanged(file);
        });
    assertThat(parsed).containsExactly("one", "longer");
    assertThat(changed).isTrue();
  }

  @Test
  void aShortReadDoesNotStandInForALongerOne() throws IOException {
    Path file = Files.writeString(folder.resolve("lock"), "whole");
    assertThat(
            FileSnapshot.during(() ->
                new String(FileSnapshot.read(file, 2), UTF_8)
                    + new String(FileSnapshot.read(file, 99), UTF_8)))
        .isEqualTo("whwhole");
  }

  @Test
  void aMissingFileIsListedToo() {
    Path missing = folder.resolve("uv.toml");
    assertThat(
            FileSnapshot.<List<Path>, RuntimeException>during(() -> {
              FileSnapshot.track(missing);
              return FileSnapshot.files();
            }))
        .containsExactly(missing);
  }
}
