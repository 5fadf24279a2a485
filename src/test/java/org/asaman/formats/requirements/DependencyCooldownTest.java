package org.asaman.formats.requirements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DependencyCooldownTest {
  @ParameterizedTest
  @CsvSource({
    "1 week, 2026-01-24T00:00:00Z",
    "P7D, 2026-01-24T00:00:00Z",
    "PT30M, 2026-01-30T23:30:00Z",
    "1 day 12 hours ago, 2026-01-29T12:00:00Z",
    "2025-05-01, 2025-05-02T00:00:00Z",
    "2025-05-01T02:00:00+02:00, 2025-05-01T00:00:00Z"
  })
  void parsesUvDatesAndDurations(String text, Instant expectedCutoff) {
    assertThat(DependencyCooldown.parse(text).cutoff(Instant.parse("2026-01-31T00:00:00Z")))
        .isEqualTo(expectedCutoff);
  }

  @ParameterizedTest
  @ValueSource(strings = {"P1M", "2 months", "true", ""})
  void rejectsUnsupportedDurationFormats(String text) {
    assertThatThrownBy(() -> DependencyCooldown.parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
