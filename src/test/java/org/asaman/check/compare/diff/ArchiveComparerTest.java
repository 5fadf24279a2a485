package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.machinecode.ElfEquivalenceProver;
import org.asaman.testing.FileSystemStyle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ArchiveComparerTest {
  @TempDir Path tempDir;

  private ArchiveComparisonResult compareAsWheels(
      TestArchiveBuilder left, TestArchiveBuilder right) {
    return new ArchiveComparer()
        .compare(left.writeWheel(tempDir.resolve("a")), right.writeWheel(tempDir.resolve("b")));
  }

  private static TestArchiveBuilder createSdistBuilder() {
    return new TestArchiveBuilder()
        .addFile("demo-1.0/PKG-INFO", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n")
        .addFile("demo-1.0/demo.py", "a = 1\n");
  }

  private static List<String> listDifferenceKeys(ArchiveComparisonResult comparison) {
    return comparison.differences().stream().map(ArchiveDifference::locationKey).toList();
  }

  @Test
  void ratesByteEqualWheelsAsIdentical() {
    ArchiveComparisonResult comparison =
        compareAsWheels(TestArchiveBuilder.forMinimalWheel(), TestArchiveBuilder.forMinimalWheel());
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.IDENTICAL);
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.leftDigest()).isEqualTo(comparison.rightDigest());
  }

  @ParameterizedTest
  @EnumSource
  void comparesWheelsOnWindowsAndUnixFileSystems(FileSystemStyle style) throws IOException {
    Path directory = style.createInMemoryFolder();
    Path left = TestArchiveBuilder.forMinimalWheel().writeWheel(directory.resolve("a"));
    Path right =
        TestArchiveBuilder.forMinimalWheel()
            .modifiedTime(1_600_000_000_000L)
            .writeWheel(directory.resolve("b"));
    ArchiveComparisonResult comparison = new ArchiveComparer().compare(left, right);
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(listDifferenceKeys(comparison)).containsExactly("archive  times");
  }

  @Test
  void ratesWheelsEquivalentIfOnlyTimestampsAndModesDiffer() {
    ArchiveComparisonResult comparison =
        compareAsWheels(
            TestArchiveBuilder.forMinimalWheel(),
            TestArchiveBuilder.forMinimalWheel().modifiedTime(1_600_000_000_000L).mode(0600));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(listDifferenceKeys(comparison)).containsExactly("archive  times", "archive  modes");
    ArchiveDifference modes = comparison.differences().getLast();
    assertThat(modes.left()).isEqualTo("0644");
    assertThat(modes.lines()).contains("demo/__init__.py: 0644 became 0600");
  }

  @Test
  void reportsDifferencesInZipLayoutAndCompression() {
    String text = "line of some text\n".repeat(50);
    ArchiveComparisonResult comparison =
        compareAsWheels(
            TestArchiveBuilder.forMinimalWheel().addFile("demo/a.py", text).compressionLevel(1),
            new TestArchiveBuilder()
                .addFile("demo/", "")
                .addFile("demo/a.py", text)
                .addFile("demo/__init__.py", "answer = 42\n")
                .addFile(
                    TestArchiveBuilder.DIST_INFO + "METADATA",
                    "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n")
                .addFile(
                    TestArchiveBuilder.DIST_INFO + "WHEEL",
                    "Wheel-Version: 1.0\nTag: py3-none-any\n"));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(listDifferenceKeys(comparison))
        .contains("archive  order", "archive  folders", "archive  compression");
  }

  @Test
  void ratesWheelsDifferentIfExecutableBitDiffers() {
    assertThat(
            compareAsWheels(
                    TestArchiveBuilder.forMinimalWheel(),
                    TestArchiveBuilder.forMinimalWheel().mode(0755))
                .grade())
        .isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
  }

  @Test
  void reportsChangedWheelTagAsMetadataOnlyDifference() {
    ArchiveComparisonResult comparison =
        compareAsWheels(
            TestArchiveBuilder.forMinimalWheel(),
            TestArchiveBuilder.forMinimalWheel()
                .addFile(
                    TestArchiveBuilder.DIST_INFO + "WHEEL",
                    "Wheel-Version: 1.0\nTag: py2-none-any\n"));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.METADATA_ONLY);
    assertThat(listDifferenceKeys(comparison))
        .containsExactly("wheel demo-1.0.dist-info/WHEEL field Tag");
  }

  @Test
  void reportsMissingFilesAndChangesInsideNestedArchives() {
    byte[] leftBytes =
        new TestArchiveBuilder()
            .addFile("in/x.txt", "a\n")
            .addFile("y.bin", new byte[] {0, 1})
            .toZipBytes();
    byte[] rightBytes =
        new TestArchiveBuilder()
            .addFile("in/x.txt", "b\n")
            .addFile("y.bin", new byte[] {0, 2})
            .toZipBytes();
    ArchiveComparisonResult comparison =
        compareAsWheels(
            TestArchiveBuilder.forMinimalWheel()
                .addFile("demo/n.zip", leftBytes)
                .addFile("demo/only.py", "x\n"),
            TestArchiveBuilder.forMinimalWheel().addFile("demo/n.zip", rightBytes));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
    assertThat(listDifferenceKeys(comparison))
        .contains(
            "text demo/n.zip!/in/x.txt line 1",
            "binary demo/n.zip!/y.bin byte 1",
            "member demo/only.py only left");
  }

  @Test
  void comparesCorruptOrTooDeeplyNestedArchivesAsBytes() {
    byte[] leftBytes = "a\n".getBytes(UTF_8);
    byte[] rightBytes = "b\n".getBytes(UTF_8);
    for (int i = 0; i < 8; i++) {
      leftBytes = new TestArchiveBuilder().addFile("n.zip", leftBytes).toZipBytes();
      rightBytes = new TestArchiveBuilder().addFile("n.zip", rightBytes).toZipBytes();
    }
    ArchiveComparisonResult comparison =
        compareAsWheels(
            TestArchiveBuilder.forMinimalWheel()
                .addFile("n.zip", leftBytes)
                .addFile("b.tar.gz", "\0one"),
            TestArchiveBuilder.forMinimalWheel()
                .addFile("n.zip", rightBytes)
                .addFile("b.tar.gz", "\0two"));
    assertThat(listDifferenceKeys(comparison))
        .contains("binary b.tar.gz byte 1")
        .anyMatch(key -> key.matches("binary n\\.zip(!/n\\.zip){4} byte \\d+"));
  }

  @Test
  void reportsChangedTimestampsAndOwnersInTarGz() {
    ArchiveComparisonResult comparison =
        new ArchiveComparer()
            .compare(
                createSdistBuilder().writeSdist(tempDir.resolve("a"), 1_600_000_000L),
                createSdistBuilder()
                    .modifiedTime(1_500_000_000_000L)
                    .owner("other")
                    .writeSdist(tempDir.resolve("b"), 1_600_000_001L));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(listDifferenceKeys(comparison))
        .contains("archive  gzip header", "archive  times", "archive  owners");
    assertThat(comparison.differences().getFirst().left()).startsWith("time 1600000000");
  }

  @Test
  void distinguishesMetadataChangeFromCodeChangeInSdist() {
    Path left = createSdistBuilder().writeSdist(tempDir.resolve("a"), 0);
    Path changedMetadataSdist =
        createSdistBuilder()
            .addFile("demo-1.0/PKG-INFO", "Metadata-Version: 2.2\nName: demo\nVersion: 1.0\n")
            .addFile("demo-1.0/demo.py", "a = 1\n")
            .writeSdist(tempDir.resolve("b"), 0);
    Path changedCodeSdist =
        createSdistBuilder()
            .addFile("demo-1.0/demo.py", "a = 2\n")
            .writeSdist(tempDir.resolve("c"), 0);
    assertThat(new ArchiveComparer().compare(left, changedMetadataSdist).grade())
        .isEqualTo(ArchiveSimilarityLevel.METADATA_ONLY);
    ArchiveComparisonResult comparison = new ArchiveComparer().compare(left, changedCodeSdist);
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
    assertThat(listDifferenceKeys(comparison)).containsExactly("text demo-1.0/demo.py line 1");
  }

  @Test
  void throwsWhenArchivesCannotBeCompared() {
    Path wheel = TestArchiveBuilder.forMinimalWheel().writeWheel(tempDir.resolve("a"));
    Path corruptWheel =
        TestArchiveBuilder.write(
            tempDir.resolve("b"), TestArchiveBuilder.WHEEL_FILE_NAME, "no zip".getBytes(UTF_8));
    Path sdist = createSdistBuilder().writeSdist(tempDir, 0);
    ArchiveComparer comparer = new ArchiveComparer();
    assertThatThrownBy(() -> comparer.compare(wheel, sdist))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("expected two wheels or two sdists");
    assertThatThrownBy(() -> comparer.compare(wheel, corruptWheel))
        .isInstanceOf(AsamanException.class)
        .hasMessageStartingWith(corruptWheel + ": failed to read the archive");
    assertThatThrownBy(() -> comparer.compare(wheel, tempDir.resolve("gone.whl")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("gone.whl: file not found");
  }

  @Test
  void limitsReportTo2000Differences() {
    TestArchiveBuilder left = TestArchiveBuilder.forMinimalWheel();
    TestArchiveBuilder right = TestArchiveBuilder.forMinimalWheel();
    for (int i = 0; i < 2500; i++) {
      left.addFile("demo/f" + i, "a\n");
      right.addFile("demo/f" + i, "b\n");
    }
    ArchiveComparisonResult comparison = compareAsWheels(left, right);
    assertThat(comparison.differences()).hasSize(2001);
    assertThat(comparison.differences().getLast().lines())
        .containsExactly("at least 500 more differences are not shown");
  }

  @Test
  void reportsDifferenceForRandomlyCorruptedNestedArchives() throws Exception {
    TestArchiveBuilder archiveBuilder =
        TestArchiveBuilder.forMinimalWheel()
            .addFile("demo/a.json", "{\"a\": [1]}")
            .addFile("x.gz", "no");
    ByteArrayOutputStream bzip2 = new ByteArrayOutputStream();
    try (var out = new BZip2CompressorOutputStream(bzip2)) {
      out.write(archiveBuilder.toTarBytes());
    }
    Map<String, byte[]> archives =
        Map.of(
            "n.zip", archiveBuilder.toZipBytes(),
            "n.tar", archiveBuilder.toTarBytes(),
            "n.tar.gz", TestArchiveBuilder.gzip(archiveBuilder.toTarBytes(), 0),
            "n.tar.bz2", bzip2.toByteArray(),
            "n.txt.gz", TestArchiveBuilder.gzip("text\n".getBytes(UTF_8), 0));
    archives.forEach((name, right) ->
        CompiledFileFixture.fuzzParser(
            right,
            16,
            400,
            left -> {
              if (!Arrays.equals(left, right)) {
                BoundedDifferenceCollector collector = new BoundedDifferenceCollector();
                new FileContentComparer(collector, Optional.of(ElfEquivalenceProver::compare))
                    .reportDifferences(name, name, left, right, 0);
                assertThat(collector.differences()).as(name).isNotEmpty();
              }
            }));
  }
}
