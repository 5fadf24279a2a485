package org.asaman.engine.build.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Output folders that another user can write, and prepared.
class OutputFolderTest {
  private static final String NAME = "foo-1.0-py3-none-any.whl";

  @TempDir private Path folder;
  private Path wheels;
  private CacheStore store;
  private Digest wheel;

  @BeforeEach
  void open() throws IOException {
    wheels = Files.createDirectory(folder.resolve("wheels"));
    store = CacheStore.open(folder.resolve("store"));
    wheel = store.put("wheel".getBytes(UTF_8));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void theWheelThatWasThereCannotBeChangedAfterwards() throws IOException {
    Path theirs = Files.writeString(wheels.resolve(NAME), "wheel");
    Files.setPosixFilePermissions(theirs, PosixFilePermissions.fromString("rw-rw-rw-"));
    try (FileChannel stillOpen = FileChannel.open(theirs, StandardOpenOption.WRITE)) {
      Path placed = new OutputFolder(wheels, store).place(NAME, wheel);
      stillOpen.write(ByteBuffer.wrap("WHEEL".getBytes(UTF_8)));
      assertThat(placed).hasContent("wheel");
    }
  }

  @Test
  void linksAreReplacedAndNotFollowed() throws IOException {
    Path theirs = Files.writeString(folder.resolve("theirs"), "wheel");
    Files.createSymbolicLink(wheels.resolve(NAME), theirs);
    Path placed = new OutputFolder(wheels, store).place(NAME, wheel);
    assertThat(Files.isRegularFile(placed, NOFOLLOW_LINKS)).isTrue();
    assertThat(placed).hasContent("wheel");
  }

  @Test
  void aPipeKeepsNoRunWaiting() throws Exception {
    Path pipe = wheels.resolve(temporary(0));
    int exitCode = new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor();
    assertThat(exitCode).isZero();
    OutputFolder output =
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> new OutputFolder(wheels, store));
    assertThat(output.place(NAME, wheel)).hasContent("wheel");
  }

  @Test
  void whatAKilledRunLeftIsRemovedADayLater() throws IOException {
    Path old = Files.writeString(wheels.resolve(temporary(1)), "whe");
    Path link = Files.createSymbolicLink(wheels.resolve(temporary(2)), folder);
    Path full = Files.createDirectories(wheels.resolve(temporary(3) + "/full")).getParent();
    Path young = Files.writeString(wheels.resolve(temporary(4)), "whe");
    FileTime before = FileTime.from(Instant.now().minus(Duration.ofDays(2)));
    Files.setLastModifiedTime(old, before);
    Files.setLastModifiedTime(full, before);
    Path closed = Files.createDirectory(wheels.resolve(temporary(5)));
    Files.setLastModifiedTime(Files.createFile(closed.resolve(temporary(6))), before);
    Files.setLastModifiedTime(closed, before);
    OutputFolder _ = new OutputFolder(wheels, store);
    assertThat(wheels).isDirectoryNotContaining(file -> file.equals(old));
    assertThat(Files.list(wheels)).containsExactlyInAnyOrder(link, full, young);
  }

  @Test
  void aFileOfTheUserWithASimilarNameStays() throws IOException {
    Path notes =
        Files.writeString(Files.createDirectories(wheels).resolve(".asaman-notes.md"), "mine");
    Files.setLastModifiedTime(notes, FileTime.fromMillis(0));
    var _ = new OutputFolder(wheels, store);
    assertThat(notes).hasContent("mine");
  }

  private static String temporary(int number) {
    return ".asaman-" + new UUID(0, number);
  }
}
