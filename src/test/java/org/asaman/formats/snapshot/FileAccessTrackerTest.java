package org.asaman.formats.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.host.files.AtomicFile;
import org.asaman.sync.write.SettingsWriter;
import org.asaman.testing.InCommandScope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(InCommandScope.class)
final class FileAccessTrackerTest {
  @TempDir Path folder;

  @Test
  void keepsTheVersionOfALockUntilItLooksForChanges() throws IOException {
    Path lock = Files.writeString(folder.resolve("uv.lock"), "one");
    assertThat(read(lock)).isEqualTo("one");
    assertThat(FileAccessTracker.hasChanged(lock)).isFalse();
    Files.writeString(lock, "longer");
    assertThat(read(folder.resolve("./uv.lock"))).isEqualTo("one");
    assertThat(FileAccessTracker.hasChanged(lock)).isTrue();
    FileAccessTracker.forgetChanged();
    assertThat(read(lock)).isEqualTo("longer");
    assertThat(FileAccessTracker.hasChanged(lock)).isTrue();
  }

  @Test
  void seesWhatTheCommandWritesEvenThroughALink() throws IOException {
    Path settings = folder.resolve("asaman.toml");
    assertThat(FileAccessTracker.exists(settings)).isFalse();
    AtomicFile.writeFollowingSymlink(settings, "one");
    assertThat(read(settings)).isEqualTo("one");
    Path link = Files.createSymbolicLink(folder.resolve("pyproject.toml"), settings);
    assertThat(read(link)).isEqualTo("one");
    AtomicFile.writeFollowingSymlink(link, "two");
    assertThat(List.of(read(link), read(settings))).containsOnly("two");
  }

  @Test
  void neitherKeepsNorTracksTheFilesThatAsamanMakes() throws IOException {
    FileAccessTracker.exclude(folder);
    assertThat(read(Files.writeString(folder.resolve("uv.lock"), "one"))).isEqualTo("one");
    assertThat(read(Files.writeString(folder.resolve("uv.lock"), "two"))).isEqualTo("two");
    assertThat(FileAccessTracker.trackedFiles()).isEmpty();
  }

  @Test
  void partialReadDoesNotTruncateLaterReadOfSameFile() throws IOException {
    Path file = Files.write(folder.resolve("uv.lock"), new byte[3 << 20]);
    assertThat(InputFile.of(file).read(2)).hasSize(2);
    assertThat(InputFile.of(file).read(4 << 20)).hasSize(3 << 20);
  }

  @Test
  void tracksAMissingFileEvenIfAnUntrackedStepLookedFirst() {
    Path missing = folder.resolve("uv.toml");
    assertThat(FileAccessTracker.runUntracked(() -> InputFile.of(missing)).exists()).isFalse();
    assertThat(FileAccessTracker.trackedFiles()).isEmpty();
    assertThat(InputFile.of(missing).exists()).isFalse();
    assertThat(FileAccessTracker.trackedFiles()).containsOnlyKeys(missing);
  }

  private static String read(Path file) throws IOException {
    return new String(InputFile.of(file).read(99), UTF_8);
  }

  @Test
  void keepsAnEditThatTheUserMadeDuringTheCommand() throws IOException {
    Path settings = Files.writeString(folder.resolve("asaman.toml"), "guard = true\n");
    assertThat(read(settings)).isEqualTo("guard = true\n");
    Files.writeString(settings, "guard = false\n");
    SettingsWriter.save(
        settings, List.of(new TomlEdit(List.of(), new LinkedHashMap<>(Map.of("timeout", 5L)))));
    assertThat(Files.readString(settings)).contains("guard = false", "timeout = 5");
  }
}
