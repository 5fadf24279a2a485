package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.asaman.formats.archive.CanonicalZipWriter.Content;
import org.asaman.formats.archive.CanonicalZipWriter.Item;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CanonicalZipWriterTest {
  private static final long TIMESTAMP = 1309379017;

  @TempDir Path folder;

  @Test
  void outputMatchesGoldenDigest() throws IOException {
    byte[] zip = writeZip(sampleItems(), TIMESTAMP);

    assertThat(Digest.of(zip).toString())
        .isEqualTo("b3202274f826b43035416722570826baa001e2460f45383d18557bb1e347dc75/468");
  }

  @Test
  void roundTripsContentAndMetadata() throws IOException {
    Path file = Files.write(folder.resolve("a.zip"), writeZip(sampleItems(), TIMESTAMP));

    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      assertThat(archive.members())
          .extracting(ZipMember::name)
          .containsExactly("pkg/__init__.py", "pkg/tool", "pkg/nothing", "pkg/\u00fc.txt");
      assertThat(archive.members())
          .extracting(ZipMember::unixMode)
          .containsExactly(0100644, 0100755, 0100644, 0100644);
      assertThat(archive.members())
          .extracting(ZipMember::method)
          .containsExactly(
              ZipConstants.STORED, ZipConstants.DEFLATED, ZipConstants.STORED, ZipConstants.STORED);
      assertThat(archive.members())
          .allSatisfy(member -> {
            assertThat(member.modifiedTime()).isEqualTo(LocalDateTime.of(2011, 6, 29, 20, 23, 36));
            assertThat(member.hasDataDescriptor()).isFalse();
            assertThat(member.hasExtraFields()).isFalse();
          });
      assertThat(archive.read(archive.members().get(1)).readAllBytes())
          .isEqualTo(compressibleText(5000));
    }
  }

  @Test
  void clampsTimestampToZipRange() throws IOException {
    assertThat(roundTripTimestamp(0)).isEqualTo(LocalDateTime.of(1980, 1, 1, 0, 0));
    assertThat(roundTripTimestamp(-5)).isEqualTo(LocalDateTime.of(1980, 1, 1, 0, 0));
    assertThat(roundTripTimestamp(Long.MAX_VALUE))
        .isEqualTo(LocalDateTime.of(2107, 12, 31, 23, 59, 58));
  }

  @Test
  void writesSameBytesWhenInputArrivesInSmallChunks() throws IOException {
    byte[] content = partlyCompressibleBytes(new Random(7), 300_000);
    Content shortReads =
        () ->
            new ByteArrayInputStream(content) {
              @Override
              public int read(byte[] bytes, int offset, int length) {
                return super.read(bytes, offset, Math.min(length, 777));
              }
            };

    assertThat(writeZip(List.of(new Item("a", shortReads)), TIMESTAMP))
        .isEqualTo(writeZip(List.of(new Item("a", Content.of(content))), TIMESTAMP));
  }

  @Test
  void writesZip64EndRecordsForManyMembers() throws IOException {
    List<Item> items =
        IntStream.range(0, 70_000)
            .mapToObj(i -> new Item("f" + i, Content.of(new byte[0])))
            .toList();
    Path file = Files.write(folder.resolve("many.zip"), writeZip(items, TIMESTAMP));

    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      assertThat(archive.members()).hasSize(70_000);
    }
    assertThat(runPython("print(len(zipfile.ZipFile(sys.argv[1]).namelist()))", file))
        .isEqualTo("70000");
  }

  @Test
  void outputIsReadableByUnzipAndPython() throws Exception {
    Path file = Files.write(folder.resolve("a.zip"), writeZip(sampleItems(), TIMESTAMP));
    Process unzip = new ProcessBuilder("unzip", "-tqq", file.toString()).inheritIO().start();

    assertThat(unzip.waitFor()).isZero();
    assertThat(
            runPython(
                "z = zipfile.ZipFile(sys.argv[1]); print(z.testzip(), [(i.filename, i.flag_bits,"
                    + " i.create_system, oct(i.external_attr >> 16)) for i in z.infolist()])",
                file))
        .isEqualTo(
            "None [('pkg/__init__.py', 0, 3, '0o100644'), ('pkg/tool', 0, 3, '0o100755'),"
                + " ('pkg/nothing', 0, 3, '0o100644'), ('pkg/\u00fc.txt', 2048, 3, '0o100644')]");
  }

  private LocalDateTime roundTripTimestamp(long epochSecond) throws IOException {
    Path file = folder.resolve("time" + epochSecond + ".zip");
    Files.write(file, writeZip(sampleItems(), epochSecond));
    try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
      return archive.members().getFirst().modifiedTime();
    }
  }

  private static List<Item> sampleItems() {
    return List.of(
        new Item("pkg/__init__.py", Content.of("x = 1\n".getBytes(StandardCharsets.UTF_8))),
        new Item("pkg/tool", /* executable= */ true, Content.of(compressibleText(5000))),
        new Item("pkg/nothing", Content.of(new byte[0])),
        new Item("pkg/\u00fc.txt", Content.of(new byte[] {1, 2, 3})));
  }

  private static byte[] compressibleText(int length) {
    byte[] text = new byte[length];
    for (int i = 0; i < length; i++) {
      text[i] = (byte) ('a' + i * i % 23 % 7);
    }
    return text;
  }

  /// Returns a mix of repeated and random runs of bytes, to resemble a real file.
  static byte[] partlyCompressibleBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    int i = 0;
    while (i < length) {
      int runLength = Math.min(length - i, 1 + random.nextInt(5000));
      boolean isRandom = random.nextBoolean();
      byte value = (byte) random.nextInt();
      for (int j = 0; j < runLength; j++) {
        bytes[i++] = isRandom ? (byte) random.nextInt() : value;
      }
    }
    return bytes;
  }

  private byte[] writeZip(List<Item> items, long epochSecond) throws IOException {
    Path file = folder.resolve("written.zip");
    CanonicalZipWriter.write(file, items, epochSecond);
    return Files.readAllBytes(file);
  }

  private static String runPython(String script, Path file) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "python3", "-X", "utf8", "-c", "import sys, zipfile; " + script, file.toString());
    Process process = builder.redirectErrorStream(true).start();
    try (InputStream out = process.getInputStream()) {
      return new String(out.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }
}
