package org.asaman.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteSizeConverterTest {
  @Test
  void distinguishesDecimalAndBinaryUnits() {
    CacheCommand.ByteSizeConverter converter = new CacheCommand.ByteSizeConverter();
    assertThat(converter.convert("2GB")).isEqualTo(2_000_000_000L);
    assertThat(converter.convert("2GiB")).isEqualTo(2L << 30);
    assertThat(converter.convert("1.5 kib")).isEqualTo(1536L);
  }
}
