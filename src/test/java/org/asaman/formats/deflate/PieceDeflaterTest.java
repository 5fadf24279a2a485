package org.asaman.formats.deflate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// One different bit would change the hashes of wheels, so every test compares with [Reference].
///
/// `-Dcases=N` sets the number of random texts, and `-Dcorpus=FOLDER` the real files.
class PieceDeflaterTest {
  private static final int PIECE = 1 << 19;
  private static final int WINDOW = PieceDeflater.WINDOW;
  private static final int FARTHEST = WINDOW - 262;
  private static final byte[] NONE = {};

  /// One for all pieces of a test: nothing of a piece may stay for the next.
  private final PieceDeflater deflater = new PieceDeflater();

  @Test
  void realFilesGiveTheSameBytes() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(Path.of(System.getProperty("corpus", "src")))) {
      files = all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)).toList();
    }
    assertThat(files).isNotEmpty();
    for (Path file : files) {
      try (InputStream in = Files.newInputStream(file)) {
        byte[] window = NONE;
        for (byte[] piece = in.readNBytes(PIECE); ; piece = in.readNBytes(PIECE)) {
          compare(file.toString(), window, piece);
          if (piece.length < PIECE) {
            break;
          }
          window = Arrays.copyOfRange(piece, PIECE - WINDOW, PIECE);
        }
      }
    }
  }

  @Test
  void randomTextsGiveTheSameBytes() throws IOException {
    for (int seed = 0; seed < Integer.getInteger("cases", 300); seed++) {
      Random random = new Random(seed);
      int start = random.nextInt(3) == 0 ? WINDOW : 0;
      int length =
          switch (random.nextInt(10)) {
            case 0 -> PIECE;
            case 1, 2 -> WINDOW * (1 + random.nextInt(4)) + random.nextInt(-300, 300);
            default -> random.nextInt(1 << random.nextInt(1, 19));
          };
      compare("seed " + seed, text(random, start + length), start);
    }
  }

  @Test
  void everyShortTextOfTwoLettersGivesTheSameBytes() throws IOException {
    for (int letters = 1; letters < 1 << 11; letters++) {
      byte[] text = Integer.toBinaryString(letters).substring(1).getBytes();
      compare(new String(text), text, 0);
    }
  }

  /// The nearest candidate may be one byte farther away than the others.
  @Test
  void theFarthestMatchesGiveTheSameBytes() throws IOException {
    for (int distance = FARTHEST - 2; distance <= FARTHEST + 2; distance++) {
      for (int from : new int[] {0, 1, 2, 1000}) {
        byte[] text = new byte[40_000];
        mark(text, from, 20);
        mark(text, from + distance, 20);
        compare(from + " and " + distance, text, 0);
        mark(text, from + 100, 3);
        compare(from + " and " + distance + " with a nearer one", text, 0);
      }
    }
  }

  /// JZlib drops half of its buffer one byte sooner if the text ends there, and so loses a match.
  @Test
  void theEndOfTheBufferGivesTheSameBytes() throws IOException {
    for (int start : new int[] {0, WINDOW}) {
      for (int from : new int[] {WINDOW - 1, WINDOW, WINDOW + 1, 2 * WINDOW}) {
        for (int after : new int[] {20, 260, 261, 262, 263, 5000}) {
          byte[] text = new byte[from + FARTHEST + after];
          mark(text, from, 20);
          mark(text, from + FARTHEST, 20);
          compare(start + ", " + from + " and " + after, text, start);
        }
      }
    }
  }

  @Test
  void matchesAcrossTheStartOfAPieceGiveTheSameBytes() throws IOException {
    for (int from = WINDOW - 5; from <= WINDOW + 1; from++) {
      byte[] text = new byte[WINDOW + 200];
      mark(text, from, 20);
      mark(text, WINDOW + 100, 20);
      compare("from " + from, text, WINDOW);
    }
    for (int length = 0; length < 5; length++) {
      compare("length " + length, new byte[WINDOW + length], WINDOW);
    }
  }

  /// Rare letters that are as frequent as Fibonacci's numbers would need codes of more than 15
  /// bits.
  @Test
  void codesThatMustBeShortenedGiveTheSameBytes() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      byte[] text = noise(random, 16_000, 50);
      for (int letter = 200, at = 0, count = 1, next = 2; count < 300; letter++) {
        Arrays.fill(text, at, at + count, (byte) letter);
        at += count;
        next += count;
        count = next - count;
      }
      compare("seed " + seed, shuffled(random, text), 0);
    }
  }

  @Test
  void blocksWithOneDistanceGiveTheSameBytes() throws IOException {
    for (int distance = 1; distance < 6; distance++) {
      byte[] text = noise(new Random(distance), 300, 64);
      for (int at = 100; at < 120; at++) {
        text[at] = text[at - distance];
      }
      compare("distance " + distance, text, 0);
    }
  }

  /// A block ends after 8,192 symbols if they take less than half of their input.
  @Test
  void blocksThatNearlyEndEarlyGiveTheSameBytes() throws IOException {
    for (int zeros = 8230; zeros < 8330; zeros++) {
      byte[] text = noise(new Random(1), 20_000, 256);
      Arrays.fill(text, 100, 100 + zeros, (byte) 0);
      compare(zeros + " zeros", text, 0);
    }
  }

  private static byte[] noise(Random random, int length, int letters) {
    byte[] text = new byte[length];
    for (int at = 0; at < length; at++) {
      text[at] = (byte) random.nextInt(letters);
    }
    return shuffled(random, text);
  }

  /// Orders letters so that no three come twice, as far as that is easy. Then there are no matches.
  private static byte[] shuffled(Random random, byte[] text) {
    Set<Integer> seen = new HashSet<>();
    for (int at = 0, three = 0; at < text.length; at++) {
      int before = three << 8 & 0xff_ffff;
      int tries = 0;
      do {
        int other = random.nextInt(at, text.length);
        three = before | (text[other] & 0xff);
        text[other] = text[at];
        text[at] = (byte) three;
      } while (!seen.add(three) && ++tries < 20);
    }
    return text;
  }

  /// Writes bytes that are nowhere else in a text of zeros.
  private static void mark(byte[] text, int at, int length) {
    for (int i = 0; i < length; i++) {
      text[at + i] = (byte) ('a' + i);
    }
  }

  /// Stretches of text, each with its own alphabet, share of copies, and their lengths and
  /// distances.
  private static byte[] text(Random random, int length) {
    byte[] text = new byte[length];
    for (int at = 0; at < length; ) {
      int end = Math.min(length, at + 1 + random.nextInt(1 << random.nextInt(4, 19)));
      int letters = 1 << random.nextInt(9);
      boolean skewed = random.nextInt(4) == 0;
      double copies = Math.pow(random.nextDouble(), 3);
      int longest = 1 << random.nextInt(2, 10);
      int farthest = 1 << random.nextInt(17);
      while (at < end) {
        if (at > 0 && random.nextDouble() < copies) {
          int distance = 1 + random.nextInt(Math.min(at, farthest));
          for (int left = 1 + random.nextInt(longest); left > 0 && at < end; left--, at++) {
            text[at] = text[at - distance];
          }
        } else {
          text[at++] = (byte) (skewed ? random.nextExponential() * 2 : random.nextInt(letters));
        }
      }
    }
    return text;
  }

  private void compare(String what, byte[] text, int start) throws IOException {
    compare(what, Arrays.copyOf(text, start), Arrays.copyOfRange(text, start, text.length));
  }

  private void compare(String what, byte[] window, byte[] piece) throws IOException {
    boolean last = piece.length < PIECE;
    byte[] expected = Reference.deflate(window, piece, last);
    assertThat(Arrays.mismatch(deflater.deflate(window, piece, last), expected))
        .as("the first different byte for %s", what)
        .isEqualTo(-1);
  }
}
