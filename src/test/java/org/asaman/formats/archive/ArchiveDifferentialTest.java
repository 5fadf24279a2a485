package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares asaman's tar and ZIP readers with Python's on randomly corrupted archives. If asaman
/// accepts an archive, Python must read the same files from it.
class ArchiveDifferentialTest {
  private static final int MIN_ROUNDS = 1500;
  private static final int MIN_ENTRIES = 100;

  @TempDir Path folder;

  @Test
  void readsSameFilesAsPythonFromCorruptedArchives() throws Exception {
    byte[] tar =
        TarBuilder.tar()
            .extendedHeader('g', TarBuilder.paxRecords("comment", "x"))
            .folder("p-1/")
            .file("p-1/a", "a".repeat(20))
            .pax("path", "p-1/b", "mtime", "1.5")
            .file("p-1/x")
            .extendedHeader('L', "p-1/" + "c".repeat(150) + "\0")
            .file("p-1/y")
            .symlink("p-1/d", "a")
            .hardLink("p-1/e", "p-1/a")
            .file("z", TarBuilder.patchAt(345, "p-1/prefix"))
            .build();
    byte[] zip =
        ZipBuilder.zip()
            .add(ZipBuilder.folder("p-1/"), ZipBuilder.entry("p-1/a", "a".repeat(50)))
            .add(ZipBuilder.entry("p-1/b").withDataDescriptor(), ZipBuilder.entry("p-1/c").stored())
            .add(ZipBuilder.entry("p-1/d").extra(ZipBuilder.extraField(0x5455, new byte[5])))
            .build();

    List<String> asamanMembers = new ArrayList<>();
    asamanMembers.addAll(
        listAcceptedMutants(".tar.gz", tar, bytes -> HostileArchiveCase.gzip(fixChecksums(bytes))));
    int tarMemberCount = asamanMembers.size();
    asamanMembers.addAll(listAcceptedMutants(".zip", zip, bytes -> bytes));

    assertThat(tarMemberCount).isGreaterThan(MIN_ENTRIES);
    assertThat(asamanMembers).hasSizeGreaterThan(tarMemberCount + MIN_ENTRIES);
    assertThat(listWithPython()).containsExactlyInAnyOrderElementsOf(asamanMembers);
  }

  /// Writes many randomly corrupted copies of an archive, and keeps only the copies that asaman can
  /// read. Returns a one-line description of each entry in those copies.
  private List<String> listAcceptedMutants(
      String suffix, byte[] validArchive, UnaryOperator<byte[]> postProcessor) throws IOException {
    List<String> lines = new ArrayList<>();
    // Few mutants are readable, so an unlucky seed needs more rounds to yield enough entries.
    for (int round = 0;
        round < MIN_ROUNDS || (lines.size() <= MIN_ENTRIES && round < 10 * MIN_ROUNDS);
        round++) {
      int seed = RandomSeed.VALUE + round;
      String name = seed + suffix;
      Path file = folder.resolve(name);
      Files.write(
          file, postProcessor.apply(RandomByteMutator.mutate(validArchive, new Random(seed))));
      try {
        ArchiveMemberHashCollector sink = new ArchiveMemberHashCollector();
        SourceArchiveReader.read(file, ArchiveLimits.DEFAULT, sink);
        sink.members.forEach(
            (path, description) -> lines.add(name + " " + hex(path) + " " + description));
      } catch (AsamanException _) {
        Files.delete(file);
      }
    }
    return lines;
  }

  /// Recomputes all tar header checksums. Otherwise nearly every mutation would be rejected for its
  /// checksum alone.
  private static byte[] fixChecksums(byte[] tar) {
    byte[] result = tar.clone();
    for (int offset = 0; offset + 512 <= tar.length; offset += 512) {
      if (new String(tar, offset + 257, 5, StandardCharsets.ISO_8859_1).equals("ustar")) {
        byte[] header = TarBuilder.withChecksum(Arrays.copyOfRange(tar, offset, offset + 512));
        System.arraycopy(header, 0, result, offset, 512);
      }
    }
    return result;
  }

  private List<String> listWithPython() throws Exception {
    Process process =
        new ProcessBuilder(
                "python3", "-X", "utf8", "src/test/python/archive_oracle.py", folder.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }

  private static String hex(String name) {
    return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
  }
}
