package org.asaman.formats.archive;

import static org.asaman.formats.archive.TarBuilder.tar;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.airlift.compress.v3.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests reading tar archives of a Linux root file system. Unlike sdists, they may contain devices
/// and absolute symlinks.
class RootfsArchiveReaderTest {
  @TempDir Path folder;

  @Test
  void acceptsPathsAndSymlinksThatAreValidOnLinux() throws IOException {
    TarBuilder rootfs =
        tar()
            .folder("./")
            .folder("./usr/")
            .file("./usr/xt_mark.h")
            .file("./usr/xt_MARK.h")
            .file("./usr/system-systemd\\x2dcryptsetup.slice")
            .file("./C:a")
            .symlink("./bin", "usr/bin")
            .symlink("./os", "/usr/lib/os-release")
            .symlink("./up", "usr/../../../etc")
            .hardLink("./usr/more", "./usr/xt_mark.h");
    assertThat(read(rootfs.build()))
        .containsExactly(
            "usr/",
            "usr/xt_mark.h",
            "usr/xt_MARK.h",
            "usr/system-systemd\\x2dcryptsetup.slice",
            "C:a",
            "bin -> usr/bin",
            "os -> /usr/lib/os-release",
            "up -> usr/../../../etc",
            "usr/more == usr/xt_mark.h");
  }

  @Test
  void skipsDevicesAndFifos() throws IOException {
    TarBuilder rootfs =
        tar().emptyMember('3', "dev/null").emptyMember('4', "dev/sda").emptyMember('6', "run/pipe");
    assertThat(read(rootfs.file("a").build())).containsExactly("a");
  }

  @Test
  void readsGzipCompressedTar() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(tar().file("a").build());
    }
    assertThat(read(compressed.toByteArray())).containsExactly("a");
  }

  @Test
  void readsZstdCompressedTar() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (ZstdOutputStream zstd = new ZstdOutputStream(compressed)) {
      zstd.write(tar().file("a").build());
    }
    assertThat(read(compressed.toByteArray())).containsExactly("a");
  }

  private record InvalidArchive(String attack, byte[] bytes, String expectedMessage) {
    @Override
    public String toString() {
      return attack;
    }
  }

  static Stream<InvalidArchive> invalidArchives() {
    return Stream.of(
        new InvalidArchive("climbing", tar().file("../a").build(), "climbs out"),
        new InvalidArchive("climbing inside", tar().file("usr/../../a").build(), "climbs out"),
        new InvalidArchive("absolute", tar().file("/etc/passwd").build(), "is an absolute path"),
        new InvalidArchive(
            "through a link",
            tar().symlink("etc", "/tmp").file("etc/a").build(),
            "lies under a link"),
        new InvalidArchive(
            "through a link to a folder of it",
            tar().folder("usr/").symlink("bin", "usr").file("bin/a").build(),
            "lies under a link"),
        new InvalidArchive(
            "a link in place of a folder",
            tar().file("etc/a").symlink("etc", "/tmp").build(),
            "more than once"),
        new InvalidArchive(
            "a file in place of a link",
            tar().symlink("a", "/tmp/a").file("a").build(),
            "more than"),
        new InvalidArchive(
            "below a device",
            tar().emptyMember('3', "null").file("null/a").build(),
            "lies under a device"),
        new InvalidArchive(
            "a file in place of a device",
            tar().emptyMember('3', "a").file("a").build(),
            "more than once"),
        new InvalidArchive("a device with content", tarWithNonEmptyDevice(), "with content"),
        new InvalidArchive(
            "a further name of a link",
            tar().symlink("a", "/etc/shadow").hardLink("b", "a").build(),
            "which is not a regular file before it"),
        new InvalidArchive(
            "a further name of what is not in it",
            tar().hardLink("b", "/etc/shadow").build(),
            "which is not a regular file before it"),
        new InvalidArchive(
            "a further name of what climbs",
            tar().file("a").hardLink("b", "../a").build(),
            "which is not a regular file before it"),
        new InvalidArchive("a link to nowhere", tar().symlink("a", "").build(), "malformed target"),
        new InvalidArchive(
            "a link with a line feed", tar().symlink("a", "b\nc").build(), "malformed target"),
        new InvalidArchive(
            "a sparse file", tar().emptyMember('S', "a").build(), "is a sparse file"),
        new InvalidArchive("cut short", Arrays.copyOf(tar().file("a").build(), 700), "cut short"),
        new InvalidArchive(
            "too many members", tarWithTooManyMembers(), "more than the limit of 10 members"));
  }

  private static byte[] tarWithNonEmptyDevice() {
    return tar().member("a", '3', "", "content", _ -> {}).build();
  }

  private static byte[] tarWithTooManyMembers() {
    TarBuilder builder = tar();
    for (int i = 0; i < 11; i++) {
      builder.file("a" + i);
    }
    return builder.build();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("invalidArchives")
  void rejectsInvalidArchive(InvalidArchive archive) {
    AsamanException thrown =
        catchThrowableOfType(AsamanException.class, () -> read(archive.bytes()));
    assertThat(thrown).isNotNull();
    assertThat(thrown.problem()).isInstanceOf(Problem.BadArchive.class);
    assertThat(ProblemFormatter.lines(thrown.problem())).hasSize(1);
    assertThat(ProblemFormatter.oneLine(thrown.problem()))
        .contains("root", archive.expectedMessage());
  }

  @Test
  void rejectsNonTarFile() {
    AsamanException thrown =
        catchThrowableOfType(
            AsamanException.class, () -> read("PK\u0003\u0004 text".getBytes("UTF-8")));
    assertThat(thrown.problem()).isInstanceOf(Problem.BadFile.class);
    assertThat(ProblemFormatter.oneLine(thrown.problem())).contains("is not a tar archive");
  }

  private List<String> read(byte[] archive) throws IOException {
    Path file = Files.write(folder.resolve("root"), archive);
    List<String> lines = new ArrayList<>();
    ArchiveLimits limits = new ArchiveLimits(1 << 20, 10, 1000);
    RootfsArchiveReader.read(file, limits, new PathListingSink(lines));
    return lines;
  }

  private record PathListingSink(List<String> lines) implements ArchiveMemberSink {
    @Override
    public void directory(String path) {
      lines.add(path + "/");
    }

    @Override
    public void file(String path, boolean executable, InputStream content) {
      lines.add(path);
    }

    @Override
    public void symlink(String path, String target) {
      lines.add(path + " -> " + target);
    }

    @Override
    public void hardLink(String path, String target) {
      lines.add(path + " == " + target);
    }
  }
}
