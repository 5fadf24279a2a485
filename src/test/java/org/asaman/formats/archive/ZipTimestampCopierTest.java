package org.asaman.formats.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZipTimestampCopierTest {
  @TempDir Path folder;

  private Path writeZip(String name, long epochSecond, String... members) throws IOException {
    Path file = folder.resolve(name);
    CanonicalZipWriter.write(
        file,
        List.of(members).stream()
            .map(member ->
                new CanonicalZipWriter.Item(
                    member, CanonicalZipWriter.Content.of(member.getBytes(UTF_8))))
            .toList(),
        epochSecond);
    return file;
  }

  @Test
  void changesOnlyTimestamps() throws IOException {
    Path olderZip = writeZip("early.zip", 1_600_000_000, "a", "b/ü");
    Path newerZip = writeZip("late.zip", 1_700_000_000, "a", "b/ü");
    Path target = folder.resolve("target.zip");
    ZipTimestampCopier.copy(newerZip, olderZip, target);
    assertThat(Files.mismatch(target, olderZip)).isEqualTo(-1);
  }

  @Test
  void createsWritableCopyOfReadOnlyArchive() throws IOException {
    Path olderZip = writeZip("early.zip", 1_600_000_000, "a");
    Path newerZip = writeZip("late.zip", 1_700_000_000, "a");
    Files.setPosixFilePermissions(newerZip, PosixFilePermissions.fromString("r--r--r--"));
    Path target = folder.resolve("target.zip");
    ZipTimestampCopier.copy(newerZip, olderZip, target);
    assertThat(Files.mismatch(target, olderZip)).isEqualTo(-1);
    // A successful copy does not prove that the target is writable, because root can write to
    // read-only files. So check the permission bits.
    assertThat(Files.getPosixFilePermissions(target)).contains(PosixFilePermission.OWNER_WRITE);
  }

  @Test
  void copiesTimestampsOnlyForFilesInBothZips() throws IOException {
    Path olderZip = writeZip("early.zip", 1_600_000_000, "a");
    Path newerZip = writeZip("late.zip", 1_700_000_000, "a", "b");
    Path target = folder.resolve("target.zip");
    ZipTimestampCopier.copy(newerZip, olderZip, target);
    try (ZipArchive archive = ZipArchive.open(target, ArchiveLimits.DEFAULT)) {
      assertThat(archive.members().stream().map(ZipMember::modifiedTime))
          .containsExactly(
              LocalDateTime.of(2020, 9, 13, 12, 26, 40),
              LocalDateTime.of(2023, 11, 14, 22, 13, 20));
    }
  }
}
