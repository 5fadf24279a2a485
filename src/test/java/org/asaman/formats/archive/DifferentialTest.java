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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is read of a damaged archive is what Python's readers read of it: where they would not
/// agree, it was refused.
class DifferentialTest {
  @TempDir Path folder;

  @Test
  void pythonReadsTheSame() throws Exception {
    byte[] tar =
        TarBuilder.tar()
            .extension('g', TarBuilder.records("comment", "x"))
            .folder("p-1/")
            .file("p-1/a", "a".repeat(20))
            .pax("path", "p-1/b", "mtime", "1.5")
            .file("p-1/x")
            .extension('L', "p-1/" + "c".repeat(150) + "\0")
            .file("p-1/y")
            .symlink("p-1/d", "a")
            .hardLink("p-1/e", "p-1/a")
            .file("z", TarBuilder.with(345, "p-1/prefix"))
            .end();
    byte[] zip =
        ZipBuilder.zip()
            .add(ZipBuilder.folder("p-1/"), ZipBuilder.entry("p-1/a", "a".repeat(50)))
            .add(ZipBuilder.entry("p-1/b").described(), ZipBuilder.entry("p-1/c").stored())
            .add(ZipBuilder.entry("p-1/d").extra(ZipBuilder.extra(0x5455, new byte[5])))
            .build();

    List<String> ours = new ArrayList<>();
    ours.addAll(accepted(".tar.gz", tar, bytes -> Hostile.gzip(withChecksums(bytes))));
    int tars = ours.size();
    ours.addAll(accepted(".zip", zip, bytes -> bytes));

    assertThat(tars).isGreaterThan(100);
    assertThat(ours).hasSizeGreaterThan(tars + 100);
    assertThat(python()).containsExactlyInAnyOrderElementsOf(ours);
  }

  /// Keeps those of many damaged archives that are read, and says what was read of them.
  private List<String> accepted(String suffix, byte[] valid, UnaryOperator<byte[]> wrapping)
      throws IOException {
    List<String> lines = new ArrayList<>();
    for (int seed = 0; seed < 1500; seed++) {
      String name = seed + suffix;
      Path file = folder.resolve(name);
      Files.write(file, wrapping.apply(Mutation.of(valid, new Random(seed))));
      try {
        Members members = new Members();
        SourceArchiveReader.read(file, ArchiveLimits.DEFAULT, members);
        members.found.forEach((path, what) -> lines.add(name + " " + hex(path) + " " + what));
      } catch (AsamanException _) {
        Files.delete(file);
      }
    }
    return lines;
  }

  /// Makes every header's checksum right, or nearly all changes would end there.
  private static byte[] withChecksums(byte[] tar) {
    byte[] result = tar.clone();
    for (int at = 0; at + 512 <= tar.length; at += 512) {
      if (new String(tar, at + 257, 5, StandardCharsets.ISO_8859_1).equals("ustar")) {
        byte[] header = TarBuilder.withChecksum(Arrays.copyOfRange(tar, at, at + 512));
        System.arraycopy(header, 0, result, at, 512);
      }
    }
    return result;
  }

  private List<String> python() throws Exception {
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
