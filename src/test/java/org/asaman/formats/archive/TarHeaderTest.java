package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;

final class TarHeaderTest {
  @Test
  void checksumMatchesNaiveByteSum() {
    Random random = new Random(RandomSeed.VALUE);
    byte[] block = new byte[TarHeader.BLOCK_SIZE];
    for (int value = 0; value <= 0xff; value++) {
      Arrays.fill(block, (byte) value);
      assertThat(TarHeader.checksum(block)).isEqualTo(naiveChecksum(block));
      random.nextBytes(block);
      assertThat(TarHeader.checksum(block)).isEqualTo(naiveChecksum(block));
    }
  }

  private static int naiveChecksum(byte[] block) {
    return IntStream.range(0, block.length)
        .map(i -> i >= 148 && i < 156 ? ' ' : block[i] & 0xff)
        .sum();
  }
}
