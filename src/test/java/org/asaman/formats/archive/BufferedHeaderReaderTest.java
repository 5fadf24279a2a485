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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BufferedHeaderReaderTest {
  @TempDir Path folder;

  @Test
  void fieldsAreWholeWhereverTheBufferEnds() throws IOException {
    Random random = new Random(1);
    byte[] bytes = new byte[300];
    random.nextBytes(bytes);
    int end = 290;
    try (FileChannel channel = FileChannel.open(Files.write(folder.resolve("file"), bytes))) {
      for (int ahead = 1; ahead < 40; ahead++) {
        BufferedHeaderReader input = new BufferedHeaderReader(channel, 7, end, ahead);
        int at = 7;
        while (at < end) {
          int wanted = random.nextInt(30);
          int next = Math.min(end, at + wanted);
          assertThat(input.take(wanted)).isEqualTo(Arrays.copyOfRange(bytes, at, next));
          assertThat(input.position()).isEqualTo(next);
          at = next;
        }
        assertThat(input.take(1)).isEmpty();
      }
      assertThat(new BufferedHeaderReader(channel, 9, 5, 16).take(1)).isEmpty();
    }
  }

  /// Local headers end on both sides of 256 bytes, and the central directory has over 128 KiB.
  @Test
  void zipHeadersMayCrossTheEndOfTheBuffer() throws IOException {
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
