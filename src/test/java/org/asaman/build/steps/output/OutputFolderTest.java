package org.asaman.build.steps.output;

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
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests writing to an output folder in which another user may have planted files.
class OutputFolderTest {
  private static final String WHEEL_NAME = "foo-1.0-py3-none-any.whl";

  @TempDir private Path folder;
  private Path wheels;
  private DiskCacheStore store;
  private Digest wheel;

  @BeforeEach
  void open() throws IOException {
    wheels = Files.createDirectory(folder.resolve("wheels"));
    store = DiskCacheStore.open(folder.resolve("store"));
    wheel = store.put("wheel".getBytes(UTF_8));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void replacesWorldWritableWheelEvenIfIdentical() throws IOException {
    Path plantedFile = Files.writeString(wheels.resolve(WHEEL_NAME), "wheel");
    Files.setPosixFilePermissions(plantedFile, PosixFilePermissions.fromString("rw-rw-rw-"));
    try (FileChannel openChannel = FileChannel.open(plantedFile, StandardOpenOption.WRITE)) {
      Path outputFile = new OutputFolder(wheels, store).write(WHEEL_NAME, wheel);
      openChannel.write(ByteBuffer.wrap("WHEEL".getBytes(UTF_8)));
      assertThat(outputFile).hasContent("wheel");
    }
  }

  @Test
  void replacesSymlinkWithoutFollowingIt() throws IOException {
    Path plantedFile = Files.writeString(folder.resolve("theirs"), "wheel");
    Files.createSymbolicLink(wheels.resolve(WHEEL_NAME), plantedFile);
    Path outputFile = new OutputFolder(wheels, store).write(WHEEL_NAME, wheel);
    assertThat(Files.isRegularFile(outputFile, NOFOLLOW_LINKS)).isTrue();
    assertThat(outputFile).hasContent("wheel");
  }

  @Test
  void doesNotBlockOnNamedPipe() throws Exception {
    Path pipe = wheels.resolve(tempFileName(0));
    int exitCode = new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor();
    assertThat(exitCode).isZero();
    OutputFolder output =
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> new OutputFolder(wheels, store));
    assertThat(output.write(WHEEL_NAME, wheel)).hasContent("wheel");
  }

  @Test
  void removesTempFilesOlderThanOneDay() throws IOException {
    Path staleFile = Files.writeString(wheels.resolve(tempFileName(1)), "whe");
    Path link = Files.createSymbolicLink(wheels.resolve(tempFileName(2)), folder);
    Path folderWithOtherContent =
        Files.createDirectories(wheels.resolve(tempFileName(3) + "/full")).getParent();
    Path recentFile = Files.writeString(wheels.resolve(tempFileName(4)), "whe");
    FileTime twoDaysAgo = FileTime.from(Instant.now().minus(Duration.ofDays(2)));
    Files.setLastModifiedTime(staleFile, twoDaysAgo);
    Files.setLastModifiedTime(folderWithOtherContent, twoDaysAgo);
    Path staleFolder = Files.createDirectory(wheels.resolve(tempFileName(5)));
    Files.setLastModifiedTime(Files.createFile(staleFolder.resolve(tempFileName(6))), twoDaysAgo);
    Files.setLastModifiedTime(staleFolder, twoDaysAgo);
    OutputFolder _ = new OutputFolder(wheels, store);
    assertThat(wheels).isDirectoryNotContaining(file -> file.equals(staleFile));
    assertThat(Files.list(wheels))
        .containsExactlyInAnyOrder(link, folderWithOtherContent, recentFile);
  }

  @Test
  void keepsUserFileNamedLikeTempFile() throws IOException {
    Path notes =
        Files.writeString(Files.createDirectories(wheels).resolve(".asaman-notes.md"), "mine");
    Files.setLastModifiedTime(notes, FileTime.fromMillis(0));
    var _ = new OutputFolder(wheels, store);
    assertThat(notes).hasContent("mine");
  }

  private static String tempFileName(int number) {
    return ".asaman-" + new UUID(0, number);
  }
}
