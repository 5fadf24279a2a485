package org.asaman.formats.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ZipHeaderBufferTest {
  @TempDir Path folder;

  @Test
  void readsFieldsAcrossBufferBoundaries() throws IOException {
    Random random = new Random(RandomSeed.VALUE);
    byte[] bytes = new byte[300];
    random.nextBytes(bytes);
    int end = 290;
    try (FileChannel channel = FileChannel.open(Files.write(folder.resolve("file"), bytes))) {
      for (int readAheadBytes = 1; readAheadBytes < 40; readAheadBytes++) {
        ZipHeaderBuffer reader = new ZipHeaderBuffer(channel, 7, end, readAheadBytes);
        int position = 7;
        while (position < end) {
          int length = random.nextInt(30);
          int nextPosition = Math.min(end, position + length);
          assertThat(reader.read(length))
              .isEqualTo(Arrays.copyOfRange(bytes, position, nextPosition));
          assertThat(reader.position()).isEqualTo(nextPosition);
          position = nextPosition;
        }
        assertThat(reader.read(1)).isEmpty();
      }
      assertThat(new ZipHeaderBuffer(channel, 9, 5, 16).read(1)).isEmpty();
    }
  }

  /// Uses many long file names, so that the ZIP headers do not fit in the reader's buffers. The
  /// reader buffers 256 bytes for a local header and 64 KiB for the central directory.
  @Test
  void readsZipHeadersAcrossBufferBoundaries() throws IOException {
    List<String> names =
        IntStream.range(100, 700).mapToObj(i -> i + "/" + "n".repeat(200 + i % 50)).toList();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (String name : names) {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(name.getBytes(UTF_8));
      }
    }
    Path file = Files.write(folder.resolve("a.zip"), bytes.toByteArray());
    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      assertThat(archive.members()).extracting(ZipMember::name).isEqualTo(names);
      for (ZipMember member : archive.members()) {
        try (InputStream in = archive.read(member)) {
          assertThat(in.readAllBytes()).asString(UTF_8).isEqualTo(member.name());
        }
      }
    }
  }
}
