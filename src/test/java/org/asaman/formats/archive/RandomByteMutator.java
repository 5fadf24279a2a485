package org.asaman.formats.archive;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Random;

/// Corrupts byte arrays at random. The same seed produces the same mutations.
final class RandomByteMutator {
  private RandomByteMutator() {}

  /// Returns a copy of `original` with a few bytes flipped, overwritten, inserted, deleted or
  /// repeated. Occasionally the copy is also truncated.
  static byte[] mutate(byte[] original, Random random) {
    byte[] bytes = original.clone();
    for (int i = random.nextInt(3); i >= 0; i--) {
      int offset = random.nextInt(bytes.length);
      int length = Math.min(bytes.length - offset, 1 + random.nextInt(8));
      bytes =
          switch (random.nextInt(6)) {
            case 0 ->
                splice(
                    bytes, offset, 1, new byte[] {(byte) (bytes[offset] ^ 1 << random.nextInt(8))});
            case 1 -> splice(bytes, offset, length, randomBytes(random, length));
            case 2 -> splice(bytes, offset, 0, randomBytes(random, length));
            case 3 -> bytes.length > length ? splice(bytes, offset, length, new byte[0]) : bytes;
            case 4 -> splice(bytes, offset, 0, Arrays.copyOfRange(bytes, offset, offset + length));
            default -> splice(bytes, offset, length, boundaryBytes(random, length));
          };
    }
    return random.nextInt(20) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
  }

  private static byte[] splice(byte[] bytes, int offset, int length, byte[] replacement) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(bytes, 0, offset);
    out.writeBytes(replacement);
    out.write(bytes, offset + length, bytes.length - offset - length);
    return out.toByteArray();
  }

  private static byte[] randomBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] boundaryBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) (random.nextBoolean() ? 0xff : 0x7f));
    return bytes;
  }
}
