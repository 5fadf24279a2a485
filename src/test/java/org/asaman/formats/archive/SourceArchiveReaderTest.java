package org.asaman.formats.archive;

import static org.asaman.formats.archive.TarBuilder.patchAt;
import static org.asaman.formats.archive.TarBuilder.paxRecords;
import static org.asaman.formats.archive.TarBuilder.tar;
import static org.asaman.formats.archive.ZipBuilder.entry;
import static org.asaman.formats.archive.ZipBuilder.folder;
import static org.asaman.formats.archive.ZipBuilder.symlink;
import static org.asaman.formats.archive.ZipBuilder.zip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceArchiveReaderTest {
  private static final String LONG_PATH = "p-1/" + "long/".repeat(60) + "name";

  @TempDir Path folder;

  @Test
  void readsMembersInArchiveOrder() throws IOException {
    assertThat(
            read(
                tar()
                    .folder("p-1/")
                    .file("p-1/b", "1")
                    .file("p-1/a", header -> header[106] = '1')
                    .symlink("p-1/c", "b")
                    .hardLink("p-1/d", "p-1/b")))
        .containsExactly("p-1/", "p-1/b = 1", "p-1/a* = content", "p-1/c -> b", "p-1/d == p-1/b");
  }

  @Test
  void skipsIdenticalDuplicateFile() throws IOException {
    assertThat(read(tar().file("p-1/a", "1").file("p-1/b", "2").file("p-1/a", "1")))
        .containsExactly("p-1/a = 1", "p-1/b = 2");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 64})
  void allowsCommitIdAsZipCommentInSdistButNotWheel(int length) throws IOException {
    Path file = writeZipWithComment("a".repeat(length));

    assertThat(ArchiveMemberRecorder.read(file)).hasSize(1);
    assertThatThrownBy(() -> ZipArchive.open(file, ArchiveLimits.DEFAULT))
        .hasMessageContaining("has a comment");
  }

  @Test
  void rejectsOtherZipCommentOfTheSameLength() throws IOException {
    Path file = writeZipWithComment("z".repeat(40));

    assertThatThrownBy(() -> ArchiveMemberRecorder.read(file))
        .hasMessageContaining("has a comment");
  }

  private Path writeZipWithComment(String comment) throws IOException {
    byte[] bytes =
        ZipBuilder.zip().file("p-1/a").comment(comment.getBytes(StandardCharsets.US_ASCII)).build();
    return Files.write(folder.resolve("p-1.zip"), bytes);
  }

  @Test
  void allowsDuplicateZipMemberInSdistButNotWheel() throws IOException {
    byte[] bytes = ZipBuilder.zip().file("p-1/a").file("p-1/a").build();
    Path file = Files.write(folder.resolve("p-1.zip"), bytes);

    assertThat(ArchiveMemberRecorder.read(file)).hasSize(1);
    assertThatThrownBy(() -> ZipArchive.open(file, ArchiveLimits.DEFAULT))
        .hasMessageContaining("more than once");
  }

  @Test
  void allowsFileNameCaseCollisionsUnlessOneIsSymlink() throws IOException {
    assertThatCode(() -> readCaseSensitive(tar().file("p-1/a").file("p-1/A")))
        .doesNotThrowAnyException();
    assertThatCode(() -> readCaseSensitive(tar().file("p-1/a/b").file("p-1/A/b").file("p-1/A/B/c")))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> readCaseSensitive(tar().file("p-1/a").file("p-1/A").file("p-1/A", "other")))
        .hasMessageContaining("more than once");
    assertThatThrownBy(() -> readCaseSensitive(tar().symlink("p-1/a/x", "b").file("p-1/A/x/c")))
        .hasMessageContaining("only in case");
    for (TarBuilder collidingTar :
        List.of(
            tar().symlink("p-1/a", "b").file("p-1/A"), tar().file("p-1/a").symlink("p-1/A", "b"))) {
      assertThatThrownBy(() -> readCaseSensitive(collidingTar))
          .hasMessageContaining("only in case");
    }
  }

  private void readCaseSensitive(TarBuilder tar) throws IOException {
    Path file = folder.resolve("crate.tar.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(tar.build());
    }
    SourceArchiveReader.readCaseSensitive(
        "p-1.tar.gz", file, ArchiveLimits.DEFAULT, new ArchiveMemberRecorder());
  }

  /// Each hard link may be extracted as a separate copy, so many links could fill the disk.
  @Test
  void countsHardLinksTowardSizeLimit() throws IOException {
    TarBuilder tar = tar().file("p-1/a", "x".repeat(60_000));
    for (int i = 0; i < 20; i++) {
      tar.hardLink("p-1/b" + i, i == 0 ? "p-1/a" : "p-1/b" + (i - 1));
    }
    Path file = folder.resolve("p-1.tar.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(tar.build());
    }
    ArchiveLimits limits = new ArchiveLimits(1 << 20, 100, 1000);
    assertThatThrownBy(() -> SourceArchiveReader.read(file, limits, new ArchiveMemberRecorder()))
        .hasMessageContaining("p-1/b17")
        .hasMessageContaining("makes all hard links larger than the limit of 1048576 bytes");
  }

  /// Each xz block makes the decoder allocate a large dictionary but produces no output, so a limit
  /// on output alone would never trigger.
  @Test
  void rejectsXzArchiveWithTooManyEmptyBlocks() throws IOException {
    Path bomb = folder.resolve("p-1.tar.xz");
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(bomb))) {
      out.write(HexFormat.of().parseHex("fd377a585a000000ff12d941"));
      byte[] block = ByteBuffer.allocate(16).put(new byte[] {2, 0, 0x21, 1, 29}).array();
      CRC32 crc = new CRC32();
      crc.update(block, 0, 8);
      ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN).putInt(8, (int) crc.getValue());
      for (int i = 0; i < 600_000; i++) {
        out.write(block);
      }
    }
    ArchiveLimits limits = new ArchiveLimits(1 << 20, 10, 1000);
    assertThatThrownBy(() -> SourceArchiveReader.read(bomb, limits, new ArchiveMemberRecorder()))
        .hasMessageContaining("more xz blocks");
  }

  @Test
  void stripsLeadingDotSlashFromPaths() throws IOException {
    assertThat(
            read(
                tar()
                    .folder("./")
                    .folder("./p-1/")
                    .file("./p-1/a")
                    .hardLink("././p-1/b", "./p-1/a")))
        .containsExactly("p-1/", "p-1/a = content", "p-1/b == p-1/a");
  }

  @Test
  void readsLongFileNamesInEveryTarFormat() throws IOException {
    List<String> expected = List.of(LONG_PATH + " = content");

    assertThat(read(tar().extendedHeader('L', LONG_PATH + "\0").file("p-1/long")))
        .isEqualTo(expected);
    assertThat(read(tar().extendedHeader('L', LONG_PATH).file("p-1/long"))).isEqualTo(expected);
    assertThat(read(tar().pax("path", LONG_PATH).file("p-1/long"))).isEqualTo(expected);
    assertThat(read(tar().pax("path", LONG_PATH, "size", "7").file("p-1/long")))
        .isEqualTo(expected);
    assertThat(read(tar().file("name", patchAt(345, "p-1/prefix"))))
        .containsExactly("p-1/prefix/name = content");
  }

  @Test
  void readsGnuAndPaxLongLinkTargets() throws IOException {
    String target = "long/".repeat(60) + "name";
    List<String> expected = List.of("p-1/a -> " + target);

    assertThat(read(tar().extendedHeader('K', target + "\0").symlink("p-1/a", "long")))
        .isEqualTo(expected);
    assertThat(read(tar().pax("linkpath", target).symlink("p-1/a", "long"))).isEqualTo(expected);
  }

  @Test
  void appliesPaxHeaderToNextMemberOnly() throws IOException {
    assertThat(read(tar().pax("path", "p-1/x").file("p-1/a").file("p-1/b")))
        .containsExactly("p-1/x = content", "p-1/b = content");
  }

  @Test
  void readsLegacyTarMemberTypes() throws IOException {
    int[] v7Magic = new int[8];

    assertThat(
            read(
                tar()
                    .member("p-1/", '\0', "", "", patchAt(257, v7Magic))
                    .member("p-1/a", '\0', "", "1", patchAt(257, v7Magic))
                    .member("p-1/b", '\0', "", "2", _ -> {})
                    .member("p-1/c", '7', "", "3", _ -> {})
                    .member("p-1/d", '0', "", "4", patchAt(257, "ustar  \0"))))
        .containsExactly("p-1/", "p-1/a = 1", "p-1/b = 2", "p-1/c = 3", "p-1/d = 4");
  }

  @Test
  void parsesPaddedAndBase256NumbersInTarHeaders() throws IOException {
    assertThat(
            read(
                tar()
                    .file("p-1/a", patchAt(124, "          7 "))
                    .file("p-1/b", patchAt(124, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 7))
                    .file("p-1/c", patchAt(124, "000000000007"))
                    .file("p-1/d", patchAt(100, new int[8]))))
        .containsExactly(
            "p-1/a = content", "p-1/b = content", "p-1/c = content", "p-1/d = content");
  }

  @Test
  void acceptsTarWithInvalidTimestampsOrAttributes() throws IOException {
    byte[] attribute = paxRecords("SCHILY.xattr.user.x", "x");
    attribute[attribute.length - 2] = (byte) 0xff;

    assertThat(
            read(
                tar()
                    .extendedHeader('g', paxRecords("comment", "0123456789abcdef"))
                    .pax("mtime", "9e9999999", "uid", "99999999999999", "atime", "")
                    .file("p-1/a")
                    .pax("mtime", "9".repeat(300_000))
                    .file("p-1/b")
                    .extendedHeader('x', attribute)
                    .file("p-1/c")
                    .file(
                        "p-1/d",
                        patchAt(136, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255))))
        .containsExactly(
            "p-1/a = content", "p-1/b = content", "p-1/c = content", "p-1/d = content");
  }

  @ParameterizedTest
  @CsvSource({
    "b, b",
    "./b, b",
    "., .",
    "sub//b/, sub/b",
    "../d/b, ../d/b",
    "../e, ../e",
    "b.., b.."
  })
  void normalizesSymlinkTargets(String target, String expectedTarget) throws IOException {
    assertThat(read(tar().symlink("p-1/d/a", target)))
        .containsExactly("p-1/d/a -> " + expectedTarget);
  }

  @Test
  void readsAllSupportedKindsOfZipEntry() throws IOException {
    Path file = folder.resolve("p-1.zip");
    Files.write(
        file,
        zip()
            .add(
                folder("p-1/"),
                entry("p-1/a", "1"),
                entry("p-1/b", "2").withDataDescriptor(),
                entry("p-1/c", "3").mode(0100755),
                entry("p-1/\u00fc", "4").utf8().stored(),
                symlink("p-1/d", "./a"),
                entry("p-1/e", "").stored().withDataDescriptor())
            .build());

    assertThat(ArchiveMemberRecorder.read(file))
        .containsExactly(
            "p-1/",
            "p-1/a = 1",
            "p-1/b = 2",
            "p-1/c* = 3",
            "p-1/\u00fc = 4",
            "p-1/d -> a",
            "p-1/e = ");
  }

  @Test
  void readsZipWrittenByJdk() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (String name : List.of("p-1/", "p-1/a", "p-1/\u00fc")) {
        out.putNextEntry(new ZipEntry(name));
        out.write(name.endsWith("/") ? new byte[0] : "content".getBytes(StandardCharsets.UTF_8));
      }
    }
    Path file = Files.write(folder.resolve("p-1.zip"), bytes.toByteArray());

    assertThat(ArchiveMemberRecorder.read(file))
        .containsExactly("p-1/", "p-1/a = content", "p-1/\u00fc = content");
  }

  static Stream<String> pythonTarVariants() {
    return Stream.of("gz", "bz2", "xz")
        .flatMap(compression ->
            Stream.of("USTAR", "GNU", "PAX").map(format -> compression + " " + format));
  }

  @ParameterizedTest
  @MethodSource("pythonTarVariants")
  void readsTarsWrittenByPython(String compressionAndFormat) throws Exception {
    String[] parts = compressionAndFormat.split(" ");
    Path file = folder.resolve("p-1.tar." + parts[0]);
    String script =
        """
        import io, sys, tarfile
        path, compression, form = sys.argv[1:]
        with tarfile.open(path, 'w:' + compression, format=getattr(tarfile, form + '_FORMAT')) as t:
            def add(name, content=b'', **fields):
                member = tarfile.TarInfo(name)
                member.size, member.mtime = len(content), 1600000000.25
                for key, value in fields.items():
                    setattr(member, key, value)
                t.addfile(member, io.BytesIO(content))
            add('p-1', type=tarfile.DIRTYPE, mode=0o755)
            add('p-1/run', b'1', mode=0o755)
            add('p-1/' + 'n' * 120 if form != 'USTAR' else 'p-1/' + 'd' * 90 + '/' + 'n' * 90, b'2')
            add('p-1/\u00fc', b'3' * 600)
            add('p-1/link', type=tarfile.SYMTYPE, linkname='run')
            add('p-1/hard', type=tarfile.LNKTYPE, linkname='p-1/run')
        """;
    run("python3", "-X", "utf8", "-c", script, file.toString(), parts[0], parts[1]);

    assertThat(ArchiveMemberRecorder.read(file))
        .containsExactly(
            "p-1/",
            "p-1/run* = 1",
            (parts[1].equals("USTAR")
                    ? "p-1/" + "d".repeat(90) + "/" + "n".repeat(90)
                    : "p-1/" + "n".repeat(120))
                + " = 2",
            "p-1/\u00fc = " + "3".repeat(600),
            "p-1/link -> run",
            "p-1/hard == p-1/run");
  }

  @Test
  void readsTarsWrittenByGnuTar() throws Exception {
    Path projectFolder = Files.createDirectories(folder.resolve("in/p-1"));
    Files.writeString(projectFolder.resolve("a"), "1");
    Files.writeString(projectFolder.resolve("x".repeat(150)), "2");
    Files.createSymbolicLink(projectFolder.resolve("c"), Path.of("a"));
    String inputFolder = folder.resolve("in").toString();
    run("tar", "-C", inputFolder, "--sort=name", "-czf", folder + "/gnu.tgz", "./p-1");
    run(
        "tar",
        "-C",
        inputFolder,
        "--sort=name",
        "--format=posix",
        "-czf",
        folder + "/pax.tgz",
        "p-1");
    List<String> expected =
        List.of("p-1/", "p-1/a = 1", "p-1/c -> a", "p-1/" + "x".repeat(150) + " = 2");

    assertThat(ArchiveMemberRecorder.read(folder.resolve("gnu.tgz"))).isEqualTo(expected);
    assertThat(ArchiveMemberRecorder.read(folder.resolve("pax.tgz"))).isEqualTo(expected);
  }

  @Test
  void readsZipWrittenByPythonInStreamingMode() throws Exception {
    Path file = folder.resolve("p-1.zip");
    String script =
        """
        import sys, zipfile
        class Pipe:
            def __init__(self, file): self.file = file
            def write(self, data): return self.file.write(data)
            def flush(self): self.file.flush()
        with open(sys.argv[1], 'wb') as f, zipfile.ZipFile(Pipe(f), 'w', zipfile.ZIP_DEFLATED) as z:
            z.writestr('p-1/a', 'content')
            z.writestr('p-1/b', '')
            # Older Pythons write a damaged archive with this option.
            with z.open('p-1/c', 'w', force_zip64=sys.version_info >= (3, 11, 4)) as member:
                member.write(b'big')
        """;
    run("python3", "-c", script, file.toString());

    assertThat(ArchiveMemberRecorder.read(file))
        .containsExactly("p-1/a = content", "p-1/b = ", "p-1/c = big");
  }

  @Test
  void failsIfArchiveIsMissingOrIsDirectory() {
    AsamanException missingFileError =
        catchThrowableOfType(
            AsamanException.class, () -> ArchiveMemberRecorder.read(folder.resolve("p-1.tar.gz")));
    AsamanException directoryError =
        catchThrowableOfType(AsamanException.class, () -> ArchiveMemberRecorder.read(folder));

    assertThat(missingFileError.problem()).isInstanceOf(Problem.BadFile.class);
    assertThat(directoryError.problem()).isInstanceOf(Problem.BadFile.class);
  }

  @Test
  void reportsDiskFullErrorDuringExtraction() throws IOException {
    Path file =
        Files.write(
            folder.resolve("p-1.tar.gz"), HostileArchiveCase.gzip(tar().file("p-1/a").build()));
    ArchiveMemberSink diskFullSink =
        new ArchiveMemberSink() {
          @Override
          public void directory(String path) {}

          @Override
          public void file(String path, boolean executable, InputStream content)
              throws IOException {
            throw new IOException("No space left on device");
          }

          @Override
          public void symlink(String path, String target) {}

          @Override
          public void hardLink(String path, String target) {}
        };

    assertThatThrownBy(() -> SourceArchiveReader.read(file, ArchiveLimits.DEFAULT, diskFullSink))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("No space left on device");
  }

  private List<String> read(TarBuilder tar) throws IOException {
    Path file = Files.write(folder.resolve("p-1.tgz"), HostileArchiveCase.gzip(tar.build()));
    return ArchiveMemberRecorder.read(file);
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
