package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.METADATA;
import static org.asaman.formats.wheel.TestWheelBuilder.WHEEL;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Randomly mutates the files in `.dist-info`. Validation must accept or reject each wheel, and
/// never crash.
class DistInfoFuzzTest {
  private static final long SEED = RandomSeed.VALUE;
  private static final int ROUNDS = 600;
  private static final String MUTATION_CHARACTERS = "\0\t\n\r \",.:;=[]/\\-\u0085\u00e9\u00ff19az";

  private static final String ENTRY_POINTS = "[console_scripts]\ndemo = demo:main\n";

  @TempDir Path folder;

  private static String mutate(String text, Random random) {
    StringBuilder out = new StringBuilder(text);
    for (int i = random.nextInt(1, 6); i > 0 && !out.isEmpty(); i--) {
      int offset = random.nextInt(out.length());
      switch (random.nextInt(3)) {
        case 0 -> out.deleteCharAt(offset);
        case 1 ->
            out.insert(
                offset, MUTATION_CHARACTERS.charAt(random.nextInt(MUTATION_CHARACTERS.length())));
        default -> out.setLength(offset);
      }
    }
    return out.toString();
  }

  private static byte[] toLatin1(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Test
  void neverCrashesOnMutatedMetadata() {
    Random random = new Random(SEED);
    int rejectedCount = 0;
    for (int round = 0; round < ROUNDS; round++) {
      TestWheelBuilder wheel =
          new TestWheelBuilder().file(DIST_INFO + "entry_points.txt", ENTRY_POINTS);
      switch (random.nextInt(4)) {
        case 0 -> wheel.file(DIST_INFO + "METADATA", toLatin1(mutate(METADATA, random)), 0100644);
        case 1 -> wheel.file(DIST_INFO + "WHEEL", toLatin1(mutate(WHEEL, random)), 0100644);
        case 2 ->
            wheel.file(
                DIST_INFO + "entry_points.txt", toLatin1(mutate(ENTRY_POINTS, random)), 0100644);
        default -> wheel.editRecord(text -> mutate(text, random));
      }
      List<String> errors = WheelValidationErrors.collect(wheel.writeTo(folder));
      rejectedCount += errors.isEmpty() ? 0 : 1;
    }
    assertThat(rejectedCount).as("seed %d", SEED).isBetween(ROUNDS / 2, ROUNDS - 1);
  }
}
