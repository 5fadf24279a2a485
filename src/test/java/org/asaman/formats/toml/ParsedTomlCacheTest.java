package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.tomlj.Toml;

class ParsedTomlCacheTest {
  private static final String TEXT =
      """
      scalars = [1, -0.5, nan, inf, true, "é\\u0000😀", 2026-01-02, 03:04:00, 2026-01-02T03:04:05]
      time = 2026-01-02T03:04:00+01:00
      [[package]]
      z = { b = [], a = {} }
      """
          + "# padding"
          + " ".repeat(8000);

  private final Map<Digest, byte[]> stored = new HashMap<>();
  private int parseCount;

  private TomlNode parseInNewRun(String version, String text) {
    return new ParsedTomlCache(version, key -> Optional.ofNullable(stored.get(key)), stored::put)
        .run(() ->
            ParsedTomlCache.get(
                text,
                () -> {
                  parseCount++;
                  return TomlNode.ofDocument(Toml.parse(text), line -> line);
                }));
  }

  @Test
  void givesALaterRunTheSameValuesAndPositionsWithoutParsing() {
    TomlNode parsed = parseInNewRun("1", TEXT);

    assertThat(parseInNewRun("1", TEXT)).isEqualTo(parsed).hasToString(parsed.toString());
    assertThat(parseCount).isOne();
  }

  @Test
  void parsesAgainForAnotherTextOrVersion() {
    assertThat(parseInNewRun("1", TEXT))
        .isEqualTo(parseInNewRun("2", TEXT))
        .isNotEqualTo(parseInNewRun("1", TEXT.replace("-0.5", "-0.6")));
    assertThat(parseCount).isEqualTo(3);
  }
}
