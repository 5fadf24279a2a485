package org.asaman.proof.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.testing.PathStyle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ArchiveComparerTest {
  @TempDir Path folder;

  private ArchiveComparisonResult compared(TestArchiveBuilder left, TestArchiveBuilder right) {
    return new ArchiveComparer()
        .compare(left.wheelIn(folder.resolve("a")), right.wheelIn(folder.resolve("b")));
  }

  private static TestArchiveBuilder sdist() {
    return new TestArchiveBuilder()
        .file("demo-1.0/PKG-INFO", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n")
        .file("demo-1.0/demo.py", "a = 1\n");
  }

  private static List<String> keys(ArchiveComparisonResult comparison) {
    return comparison.differences().stream().map(ArchiveDifference::key).toList();
  }

  @Test
  void equalBytesAreIdentical() {
    ArchiveComparisonResult comparison =
        compared(TestArchiveBuilder.wheel(), TestArchiveBuilder.wheel());
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.IDENTICAL);
    assertThat(comparison.differences()).isEmpty();
    assertThat(comparison.leftDigest()).isEqualTo(comparison.rightDigest());
  }

  @ParameterizedTest
  @EnumSource
  void comparesWithThePathsOfEverySystem(PathStyle style) throws IOException {
    Path other = style.newFolder();
    Path left = TestArchiveBuilder.wheel().wheelIn(other.resolve("a"));
    Path right = TestArchiveBuilder.wheel().time(1_600_000_000_000L).wheelIn(other.resolve("b"));
    ArchiveComparisonResult comparison = new ArchiveComparer().compare(left, right);
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(keys(comparison)).containsExactly("archive  times");
  }

  @Test
  void timesAndModesAloneAreEquivalent() {
    ArchiveComparisonResult comparison =
        compared(
            TestArchiveBuilder.wheel(),
            TestArchiveBuilder.wheel().time(1_600_000_000_000L).mode(0600));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(keys(comparison)).containsExactly("archive  times", "archive  modes");
    ArchiveDifference modes = comparison.differences().getLast();
    assertThat(modes.left()).isEqualTo("0644");
    assertThat(modes.lines()).contains("demo/__init__.py: 0644 became 0600");
  }

  @Test
  void orderFoldersAndCompressionAreToldOfTheArchive() {
    String text = "line of some text\n".repeat(50);
    ArchiveComparisonResult comparison =
        compared(
            TestArchiveBuilder.wheel().file("demo/a.py", text).level(1),
            new TestArchiveBuilder()
                .file("demo/", "")
                .file("demo/a.py", text)
                .file("demo/__init__.py", "answer = 42\n")
                .file(
                    TestArchiveBuilder.INFO + "METADATA",
                    "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n")
                .file(
                    TestArchiveBuilder.INFO + "WHEEL", "Wheel-Version: 1.0\nTag: py3-none-any\n"));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(keys(comparison))
        .contains("archive  order", "archive  folders", "archive  compression");
  }

  @Test
  void anExecutableBitMakesWheelsDifferent() {
    assertThat(compared(TestArchiveBuilder.wheel(), TestArchiveBuilder.wheel().mode(0755)).grade())
        .isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
  }

  @Test
  void metadataAloneIsMetadataOnlyAndRecordIsNotTold() {
    ArchiveComparisonResult comparison =
        compared(
            TestArchiveBuilder.wheel(),
            TestArchiveBuilder.wheel()
                .file(
                    TestArchiveBuilder.INFO + "WHEEL", "Wheel-Version: 1.0\nTag: py2-none-any\n"));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.METADATA_ONLY);
    assertThat(keys(comparison)).containsExactly("wheel demo-1.0.dist-info/WHEEL field Tag");
  }

  @Test
  void membersOfOneSideAndNestedArchivesAreTold() {
    byte[] one =
        new TestArchiveBuilder().file("in/x.txt", "a\n").file("y.bin", new byte[] {0, 1}).zip();
    byte[] two =
        new TestArchiveBuilder().file("in/x.txt", "b\n").file("y.bin", new byte[] {0, 2}).zip();
    ArchiveComparisonResult comparison =
        compared(
            TestArchiveBuilder.wheel().file("demo/n.zip", one).file("demo/only.py", "x\n"),
            TestArchiveBuilder.wheel().file("demo/n.zip", two));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
    assertThat(keys(comparison))
        .contains(
            "text demo/n.zip!/in/x.txt line 1",
            "binary demo/n.zip!/y.bin byte 1",
            "member demo/only.py only left");
  }

  @Test
  void archivesNestedTooDeepOrBrokenAreBytes() {
    byte[] one = "a\n".getBytes(UTF_8);
    byte[] two = "b\n".getBytes(UTF_8);
    for (int i = 0; i < 8; i++) {
      one = new TestArchiveBuilder().file("n.zip", one).zip();
      two = new TestArchiveBuilder().file("n.zip", two).zip();
    }
    ArchiveComparisonResult comparison =
        compared(
            TestArchiveBuilder.wheel().file("n.zip", one).file("b.tar.gz", "\0one"),
            TestArchiveBuilder.wheel().file("n.zip", two).file("b.tar.gz", "\0two"));
    assertThat(keys(comparison))
        .contains("binary b.tar.gz byte 1")
        .anyMatch(key -> key.matches("binary n\\.zip(!/n\\.zip){4} byte \\d+"));
  }

  @Test
  void layersOfTarArchivesAreToldByThemselves() {
    ArchiveComparisonResult comparison =
        new ArchiveComparer()
            .compare(
                sdist().sdistIn(folder.resolve("a"), 1_600_000_000L),
                sdist()
                    .time(1_500_000_000_000L)
                    .owner("other")
                    .sdistIn(folder.resolve("b"), 1_600_000_001L));
    assertThat(comparison.grade()).isEqualTo(ArchiveSimilarityLevel.EQUIVALENT);
    assertThat(keys(comparison))
        .contains("archive  gzip header", "archive  times", "archive  owners");
    assertThat(comparison.differences().getFirst().left()).startsWith("time 1600000000");
  }

  @Test
  void sdistsMayDifferInMetadataOnlyOrInContent() {
    Path left = sdist().sdistIn(folder.resolve("a"), 0);
    Path about =
        sdist()
            .file("demo-1.0/PKG-INFO", "Metadata-Version: 2.2\nName: demo\nVersion: 1.0\n")
            .file("demo-1.0/demo.py", "a = 1\n")
            .sdistIn(folder.resolve("b"), 0);
    Path code = sdist().file("demo-1.0/demo.py", "a = 2\n").sdistIn(folder.resolve("c"), 0);
    assertThat(new ArchiveComparer().compare(left, about).grade())
        .isEqualTo(ArchiveSimilarityLevel.METADATA_ONLY);
    ArchiveComparisonResult other = new ArchiveComparer().compare(left, code);
    assertThat(other.grade()).isEqualTo(ArchiveSimilarityLevel.DIFFERENT);
    assertThat(keys(other)).containsExactly("text demo-1.0/demo.py line 1");
  }

  @Test
  void refusesOtherFilesAndBrokenOnesInOneLine() {
    Path wheel = TestArchiveBuilder.wheel().wheelIn(folder.resolve("a"));
    Path broken =
        TestArchiveBuilder.write(
            folder.resolve("b"), TestArchiveBuilder.WHEEL, "no zip".getBytes(UTF_8));
    Path sdist = sdist().sdistIn(folder, 0);
    ArchiveComparer comparer = new ArchiveComparer();
    assertThatThrownBy(() -> comparer.compare(wheel, sdist))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("neither two wheels nor two sdists");
    assertThatThrownBy(() -> comparer.compare(wheel, broken))
        .isInstanceOf(AsamanException.class)
        .hasMessageStartingWith(broken + ": cannot be read");
    assertThatThrownBy(() -> comparer.compare(wheel, folder.resolve("gone.whl")))
        .isInstanceOf(AsamanException.class)
        .hasMessageEndingWith("gone.whl: not found");
  }

  @Test
  void theNumberOfDifferencesIsBounded() {
    TestArchiveBuilder left = TestArchiveBuilder.wheel();
    TestArchiveBuilder right = TestArchiveBuilder.wheel();
    for (int i = 0; i < 2500; i++) {
      left.file("demo/f" + i, "a\n");
      right.file("demo/f" + i, "b\n");
    }
    ArchiveComparisonResult comparison = compared(left, right);
    assertThat(comparison.differences()).hasSize(2001);
    assertThat(comparison.differences().getLast().lines())
        .containsExactly("at least 500 more differences are not shown");
  }

  @Test
  void spoiledNestedArchivesAreAlwaysExplainedSomehow() throws Exception {
    TestArchiveBuilder content =
        TestArchiveBuilder.wheel().file("demo/a.json", "{\"a\": [1]}").file("x.gz", "no");
    ByteArrayOutputStream bzip2 = new ByteArrayOutputStream();
    try (var out = new BZip2CompressorOutputStream(bzip2)) {
      out.write(content.tar());
    }
    Map<String, byte[]> archives =
        Map.of(
            "n.zip", content.zip(),
            "n.tar", content.tar(),
            "n.tar.gz", TestArchiveBuilder.gzip(content.tar(), 0),
            "n.tar.bz2", bzip2.toByteArray(),
            "n.txt.gz", TestArchiveBuilder.gzip("text\n".getBytes(UTF_8), 0));
    archives.forEach((name, right) ->
        CompiledFileFixture.spoil(
            right,
            16,
            400,
            left -> {
              if (!Arrays.equals(left, right)) {
                BoundedDifferenceCollector budget = new BoundedDifferenceCollector();
                new FileContentComparer(budget, true).explain(name, name, left, right, 0);
                assertThat(budget.differences()).as(name).isNotEmpty();
              }
            }));
  }
}
