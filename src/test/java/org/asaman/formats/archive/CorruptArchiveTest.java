package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.asaman.formats.archive.CanonicalZipWriter.Content;
import org.asaman.formats.archive.CanonicalZipWriter.Item;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that a randomly corrupted archive is either read or cleanly rejected, without an
/// unexpected exception, an infinite loop or a large allocation.
class CorruptArchiveTest {
  private static final long MAX_ALLOCATED_BYTES = 64L << 20;
  private static final ThreadMXBean THREAD_BEAN =
      (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @TempDir Path folder;

  @Test
  void handlesCorruptTarsWithoutCrashing() throws IOException {
    byte[] tar =
        TarBuilder.tar()
            .extendedHeader('g', TarBuilder.paxRecords("comment", "x"))
            .folder("p-1/")
            .file("p-1/a", "a".repeat(700))
            .pax("path", "p-1/b", "mtime", "1.5")
            .file("p-1/x")
            .extendedHeader('L', "p-1/" + "c".repeat(150) + "\0")
            .file("p-1/y")
            .symlink("p-1/d", "a")
            .hardLink("p-1/e", "p-1/a")
            .build();

    // Mutate the tar before compressing it. Otherwise nearly every mutation would just fail the
    // gzip checksum.
    assertHandlesMutations("p-1.tar.gz", tar, HostileArchiveCase::gzip, 800);
  }

  @Test
  void handlesCorruptCompressionWithoutCrashing() throws IOException {
    byte[] tar = TarBuilder.tar().file("p-1/a", "a".repeat(70)).file("p-1/b").build();

    assertHandlesMutations("p-1.tar.gz", HostileArchiveCase.gzip(tar), bytes -> bytes, 150);
    assertHandlesMutations("p-1.tar.bz2", HostileArchiveCase.bzip2(tar), bytes -> bytes, 150);
    assertHandlesMutations("p-1.tar.xz", HostileArchiveCase.xz(tar), bytes -> bytes, 150);
  }

  @Test
  void handlesCorruptZipsWithoutCrashing() throws IOException {
    byte[] zip =
        ZipBuilder.zip()
            .add(ZipBuilder.folder("p-1/"))
            .add(ZipBuilder.entry("p-1/a", "a".repeat(300)))
            .add(ZipBuilder.entry("p-1/b").withDataDescriptor())
            .add(ZipBuilder.entry("p-1/c").stored())
            .add(ZipBuilder.symlink("p-1/d", "a"))
            .build();

    assertHandlesMutations("p-1.zip", zip, bytes -> bytes, 1500);
  }

  @Test
  void roundTripsRandomFilesThroughZip() throws IOException {
    for (long seed = RandomSeed.VALUE; seed < RandomSeed.VALUE + 40; seed++) {
      Random random = new Random(seed);
      TreeMap<String, byte[]> files = new TreeMap<>();
      for (int i = random.nextInt(12); i >= 0; i--) {
        String name =
            "d"
                + random.nextInt(3)
                + "/"
                + Integer.toString(i, 36)
                + "\u00e9\ud83d\udc0d".substring(random.nextInt(3) == 0 ? 0 : 3);
        files.put(
            name, CanonicalZipWriterTest.partlyCompressibleBytes(random, random.nextInt(50_000)));
      }
      List<Item> items = new ArrayList<>();
      files.forEach(
          (name, bytes) -> items.add(new Item(name, name.hashCode() % 2 == 0, Content.of(bytes))));
      Path file = folder.resolve("r.zip");
      CanonicalZipWriter.write(file, items, random.nextInt());

      try (ZipArchive archive = ZipArchive.open(file, ArchiveLimits.DEFAULT)) {
        assertThat(archive.members())
            .as("seed %d", seed)
            .extracting(ZipMember::name)
            .containsExactlyElementsOf(files.keySet());
        for (ZipMember member : archive.members()) {
          assertThat(archive.read(member).readAllBytes())
              .as("seed %d", seed)
              .isEqualTo(files.get(member.name()));
          assertThat(member.isExecutable()).isEqualTo(member.name().hashCode() % 2 == 0);
        }
      }
    }
  }

  private void assertHandlesMutations(
      String name, byte[] validArchive, UnaryOperator<byte[]> postProcessor, int rounds)
      throws IOException {
    Path file = folder.resolve(name);
    Files.write(file, postProcessor.apply(validArchive));
    assertThat(ArchiveMemberRecorder.read(file)).isNotEmpty();
    int rejectedCount = 0;
    for (long seed = RandomSeed.VALUE; seed < RandomSeed.VALUE + rounds; seed++) {
      Files.write(
          file, postProcessor.apply(RandomByteMutator.mutate(validArchive, new Random(seed))));
      rejectedCount += tryRead(file, seed) ? 0 : 1;
    }
    assertThat(rejectedCount).isBetween(rounds / 4, rounds);
  }

  private static boolean tryRead(Path file, long seed) {
    long allocatedBefore = THREAD_BEAN.getCurrentThreadAllocatedBytes();
    boolean isAccepted = true;
    try {
      ArchiveMemberRecorder.read(file);
    } catch (AsamanException e) {
      isAccepted = false;
      assertThat(e.getMessage()).as("seed %d", seed).startsWith(file.toString());
    } catch (RuntimeException e) {
      throw new AssertionError("seed " + seed + " of " + file.getFileName(), e);
    }
    assertThat(THREAD_BEAN.getCurrentThreadAllocatedBytes() - allocatedBefore)
        .as("seed %d", seed)
        .isLessThan(MAX_ALLOCATED_BYTES);
    return isAccepted;
  }
}
