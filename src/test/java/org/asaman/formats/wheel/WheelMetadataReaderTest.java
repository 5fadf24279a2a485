package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WheelMetadataReaderTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "0", "6"})
  void readsRecordRowWithNumericOrEmptySize(String size) {
    assertThat(parseRowWithSize(size)).contains(List.of("tool.py"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"six", "-6", "6 ", "6\u00a0other.py,,", "99999999999999999999"})
  void rejectsRecordRowWithSizeThatUvRefuses(String size) {
    assertThat(parseRowWithSize(size)).isEmpty();
  }

  private static Optional<List<String>> parseRowWithSize(String size) {
    return WheelMetadataReader.parseRecordPaths(("tool.py,," + size + "\n").getBytes(UTF_8));
  }
}
