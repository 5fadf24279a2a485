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
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;

class ParallelDeflaterTest {
  /// The compressed output must never change, because that would change the hash of every built
  /// wheel.
  @Test
  void outputMatchesGoldenDigests() throws IOException {
    byte[] text = randomText(new Random(1), 700_000);
    byte[] binaryData = CanonicalZipWriterTest.partlyCompressibleBytes(new Random(1), 700_000);

    assertThat(Digest.of(deflate(text)).toString())
        .isEqualTo("887e803692b81712c64483774cd87a73043b9eb4e178a1a51561aad69c13992c/187862");
    assertThat(Digest.of(deflate(binaryData)).toString())
        .isEqualTo("540112d27c5dde8fc94858fa2c2496a4e4f75ef6362f2343d3932ca772953f18/352662");
    assertThat(deflate(new byte[0])).containsExactly(3, 0);
  }

  @Test
  void outputIsReadableByZlib() throws Exception {
    for (int seed = RandomSeed.VALUE; seed < RandomSeed.VALUE + 60; seed++) {
      Random random = new Random(seed);
      int length = random.nextInt(random.nextBoolean() ? 2_000 : 900_000);
      byte[] content =
          random.nextBoolean()
              ? randomText(random, length)
              : CanonicalZipWriterTest.partlyCompressibleBytes(random, length);
      assertThat(inflate(deflate(content), length)).as("seed %d", seed).isEqualTo(content);
    }
  }

  @Test
  void roundTripsInputsSizedNearBufferLimits() throws Exception {
    for (int boundary :
        new int[] {
          4, 1 << 15, 1 << 16, ParallelDeflater.CHUNK_SIZE, 2 * ParallelDeflater.CHUNK_SIZE
        }) {
      for (int length = boundary - 4; length <= boundary + 4; length++) {
        byte[] content = new byte[length];
        assertThat(inflate(deflate(content), length)).isEqualTo(content);
        byte[] randomBytes = new byte[length];
        new Random(length).nextBytes(randomBytes);
        assertThat(inflate(deflate(randomBytes), length)).isEqualTo(randomBytes);
      }
    }
  }

  @Test
  void compressingStreamsTogetherOrSeparatelyGivesSameBytes() throws IOException {
    Random random = new Random(3);
    ParallelDeflater deflater = new ParallelDeflater();
    ByteArrayOutputStream batchedOutput = new ByteArrayOutputStream();
    ByteArrayOutputStream separateOutput = new ByteArrayOutputStream();
    for (int i = 0; i < 400; i++) {
      byte[] content = randomText(random, random.nextInt(1 << random.nextInt(21)));
      deflater.add(
          new ByteArrayInputStream(content), (_, deflated, _) -> batchedOutput.write(deflated));
      separateOutput.write(deflate(content));
    }
    deflater.finish();

    assertThat(Digest.of(batchedOutput.toByteArray()))
        .isEqualTo(Digest.of(separateOutput.toByteArray()));
  }

  @Test
  void zlibWriterOutputIsReadableByJdk() throws IOException {
    for (int length : new int[] {0, 100, ParallelDeflater.CHUNK_SIZE + 1}) {
      byte[] content = randomText(new Random(length), length);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ZlibWriter.write(content, out);

      assertThat(
              new InflaterInputStream(new ByteArrayInputStream(out.toByteArray())).readAllBytes())
          .isEqualTo(content);
    }
  }

  @Test
  void shrinksTextAndBarelyExpandsRandomData() throws IOException {
    assertThat(deflate(randomText(new Random(2), 500_000))).hasSizeLessThan(250_000);
    assertThat(deflate(new byte[500_000])).hasSizeLessThan(1_000);
    byte[] randomBytes = new byte[500_000];
    new Random(2).nextBytes(randomBytes);
    assertThat(deflate(randomBytes)).hasSizeLessThan(503_000);
  }

  private static byte[] deflate(byte[] content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ParallelDeflater.deflate(new ByteArrayInputStream(content), out);
    return out.toByteArray();
  }

  private static byte[] inflate(byte[] deflated, int length) throws DataFormatException {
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

  /// Returns random text with a small vocabulary, which compresses like source code.
  private static byte[] randomText(Random random, int length) {
    byte[][] vocabulary = new byte[500][];
    for (int i = 0; i < vocabulary.length; i++) {
      vocabulary[i] = new byte[1 + random.nextInt(12)];
      for (int j = 0; j < vocabulary[i].length; j++) {
        vocabulary[i][j] = (byte) ('a' + random.nextInt(26));
      }
    }
    byte[] text = new byte[length];
    for (int i = 0; i < length; ) {
      byte[] word = vocabulary[random.nextInt(1 + random.nextInt(vocabulary.length))];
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
