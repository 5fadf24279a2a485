package org.asaman.host.sdist;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;

final class SourceFileTimesTest {
  private static final Instant RELEASE = Instant.parse("2025-01-01T10:00:00Z");

  @Test
  void keepsOrderAndFractionsButShortensLongPauses() {
    SourceFileTimes times =
        SourceFileTimes.of(
            Map.of(
                "ancient",
                Instant.EPOCH,
                "source",
                RELEASE,
                "twin",
                RELEASE,
                "same-second",
                RELEASE.plusMillis(250),
                "generated",
                RELEASE.plusSeconds(3),
                "future",
                Instant.parse("2200-01-01T00:00:00Z")));

    assertThat(times.ages())
        .containsOnly(
            entry("ancient", 183_000_000L),
            entry("source", 123_000_000L),
            entry("twin", 123_000_000L),
            entry("same-second", 122_750_000L),
            entry("generated", 120_000_000L),
            entry("future", 60_000_000L));
  }

  @Test
  void makesChangedFilesTheNewest() {
    SourceFileTimes times = SourceFileTimes.of(Map.of("a.pyx", RELEASE, "a.c", RELEASE));

    assertThat(times.afterChange(tree("old"), tree("patched")).ages()).containsOnlyKeys("a.c");
  }

  @Test
  void keepsEveryFileNewEnoughForZipArchives() {
    SourceFileTimes times = SourceFileTimes.of(Map.of("a", RELEASE));

    assertThat(times.newestSecond(1_309_379_017)).isEqualTo(1_309_379_017);
    assertThat(times.newestSecond(315_532_800)).isEqualTo(315_532_860);
  }

  private static SourceTree tree(String cythonSource) {
    return new SourceTree(
        new TreeMap<>(
            Map.of(
                "a.pyx", new SourceTree.Entry.File(Digest.ofUtf8(cythonSource)),
                "a.c", new SourceTree.Entry.File(Digest.ofUtf8("generated")))));
  }
}
