package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;

class ParallelDeflaterTest {
  /// What is deflated has one form for ever: if this fails, every wheel gets another hash.
  @Test
  void writesTheSameBytesForEver() throws IOException {
    byte[] words = words(new Random(1), 700_000);
    byte[] mixed = CanonicalZipWriterTest.mixed(new Random(1), 700_000);

    assertThat(Digest.of(deflated(words)).toString())
        .isEqualTo("887e803692b81712c64483774cd87a73043b9eb4e178a1a51561aad69c13992c/187862");
    assertThat(Digest.of(deflated(mixed)).toString())
        .isEqualTo("540112d27c5dde8fc94858fa2c2496a4e4f75ef6362f2343d3932ca772953f18/352662");
    assertThat(deflated(new byte[0])).containsExactly(3, 0);
  }

  @Test
  void zlibReadsWhatItWrites() throws Exception {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      int length = random.nextInt(random.nextBoolean() ? 2_000 : 900_000);
      byte[] content =
          random.nextBoolean() ? words(random, length) : CanonicalZipWriterTest.mixed(random, length);
      assertThat(inflated(deflated(content), length)).as("seed %d", seed).isEqualTo(content);
    }
  }

  @Test
  void allLengthsNearABoundaryWork() throws Exception {
    for (int boundary : new int[] {4, 1 << 15, 1 << 16, ParallelDeflater.PIECE, 2 * ParallelDeflater.PIECE}) {
      for (int length = boundary - 4; length <= boundary + 4; length++) {
        byte[] content = new byte[length];
        assertThat(inflated(deflated(content), length)).isEqualTo(content);
        byte[] noise = new byte[length];
        new Random(length).nextBytes(noise);
        assertThat(inflated(deflated(noise), length)).isEqualTo(noise);
      }
    }
  }

  @Test
  void manyStreamsComeOutInTheirOrderAndAsEachWouldAlone() throws IOException {
    Random random = new Random(3);
    ParallelDeflater deflation = new ParallelDeflater();
    ByteArrayOutputStream together = new ByteArrayOutputStream();
    ByteArrayOutputStream alone = new ByteArrayOutputStream();
    for (int i = 0; i < 400; i++) {
      byte[] content = words(random, random.nextInt(1 << random.nextInt(21)));
      deflation.add(new ByteArrayInputStream(content), (_, packed, _) -> together.write(packed));
      alone.write(deflated(content));
    }
    deflation.finish();

    assertThat(Digest.of(together.toByteArray())).isEqualTo(Digest.of(alone.toByteArray()));
  }

  @Test
  void javaReadsAZlibStream() throws IOException {
    for (int length : new int[] {0, 100, ParallelDeflater.PIECE + 1}) {
      byte[] content = words(new Random(length), length);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ZlibWriter.write(content, out);

      assertThat(
              new InflaterInputStream(new ByteArrayInputStream(out.toByteArray())).readAllBytes())
          .isEqualTo(content);
    }
  }

  @Test
  void packsAboutAsWellAsZlib() throws IOException {
    assertThat(deflated(words(new Random(2), 500_000))).hasSizeLessThan(250_000);
    assertThat(deflated(new byte[500_000])).hasSizeLessThan(1_000);
    byte[] noise = new byte[500_000];
    new Random(2).nextBytes(noise);
    assertThat(deflated(noise)).hasSizeLessThan(503_000);
  }

  private static byte[] deflated(byte[] content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ParallelDeflater.deflate(new ByteArrayInputStream(content), out);
    return out.toByteArray();
  }

  private static byte[] inflated(byte[] deflated, int length) throws DataFormatException {
    Inflater inflater = new Inflater(true);
    inflater.setInput(deflated);
    byte[] content = new byte[length + 1];
    int size = 0;
    while (!inflater.finished()) {
      int n = inflater.inflate(content, size, content.length - size);
      assertThat(n > 0 || inflater.finished()).isTrue();
      size += n;
    }
    assertThat(inflater.getRemaining()).isZero();
    inflater.end();
    return Arrays.copyOf(content, size);
  }

  /// Text of few words, as source code is.
  private static byte[] words(Random random, int length) {
    byte[][] words = new byte[500][];
    for (int i = 0; i < words.length; i++) {
      words[i] = new byte[1 + random.nextInt(12)];
      for (int j = 0; j < words[i].length; j++) {
        words[i][j] = (byte) ('a' + random.nextInt(26));
      }
    }
    byte[] text = new byte[length];
    for (int i = 0; i < length; ) {
      byte[] word = words[random.nextInt(1 + random.nextInt(words.length))];
      int count = Math.min(word.length, length - i);
      System.arraycopy(word, 0, text, i, count);
      i += count;
      if (i < length) {
        text[i++] = ' ';
      }
    }
    return text;
  }
}
