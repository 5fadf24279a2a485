package org.asaman.build.steps.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.wheel.WheelContents;
import org.junit.jupiter.api.Test;

final class WheelSizeCheckTest {
  private static final WheelContents PUBLISHED =
      summary(5_000_000, "a/a.so", "a.libs/libhdf5-1a2b3c4d.so.320");

  @Test
  void ignoresSmallDifferencesAndUnknownWheels() {
    assertThat(WheelSizeCheck.isMuchLarger(10_000_000, PUBLISHED)).isTrue();
    assertThat(WheelSizeCheck.isMuchLarger(9_000_000, PUBLISHED)).isFalse();
    assertThat(WheelSizeCheck.isMuchLarger(900_000, summary(20_000, "a.so"))).isFalse();
    assertThat(WheelSizeCheck.isMuchLarger(10_000_000, WheelContents.UNKNOWN)).isFalse();
  }

  @Test
  void namesTheLibrariesThatThePublishedWheelLacks() {
    Map<String, Long> sizes =
        Map.of(
            "a/a.so",
            1_000_000L,
            "a.libs/libhdf5-0a0b0c0d.so.310",
            4_000_000L,
            "a.libs/libcurl-0a0b0c0d.so.4",
            1_000_000L,
            "a.libs/libicudata-0a0b0c0d.so.78",
            13_000_000L);

    assertThat(WheelSizeCheck.explain("a 1", 19_000_000, sizes, PUBLISHED).details())
        .containsExactly(
            "a 1: 19 MB instead of 5 MB, with 3 libraries instead of 1",
            "  largest additions: libicudata (13 MB), libcurl (1 MB)");
  }

  @Test
  void doesNotBlameLibrariesForALargeModule() {
    Map<String, Long> sizes =
        Map.of("a/a.so", 18_000_000L, "a.libs/libcurl-0a0b0c0d.so.4", 1_000_000L);

    assertThat(WheelSizeCheck.explain("a 1", 19_000_000, sizes, PUBLISHED))
        .isEqualTo(
            new WheelSizeCheck.Finding(
                /* isDueToLibraries= */ false,
                List.of("a 1: 19 MB instead of 5 MB", "  largest file: a/a.so (18 MB)")));
  }

  private static WheelContents summary(long size, String... paths) {
    SortedMap<String, WheelContents.Checksum> files = new TreeMap<>();
    Stream.of(paths).forEach(path -> files.put(path, new WheelContents.Checksum(1, 1)));
    return new WheelContents(size, files, Optional.empty());
  }
}
