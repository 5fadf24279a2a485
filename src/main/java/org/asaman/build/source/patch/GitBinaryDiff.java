package org.asaman.build.source.patch;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.InflaterInputStream;
import org.asaman.host.git.GitBlobId;

/// One direction of a `GIT binary patch`: either the whole new file, or a delta against the old
/// one.
///
/// @param oldBlobId the git id of the file that it applies to
/// @param lines the compressed data, in git's base 85
record GitBinaryDiff(String oldBlobId, boolean isDelta, List<String> lines) {
  private static final int MAX_BYTES = 64 << 20;
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz!#$%&()*+-;<=>?@^_`{|}~";

  /// Returns the new content of the file.
  byte[] applyTo(String path, byte[] content) {
    try {
      boolean createsFile = oldBlobId.matches("0+");
      if (!createsFile && !GitBlobId.matches(oldBlobId, content)) {
        throw new PatchException(
            "the binary file '" + path + "' is not the one that the patch changes");
      }
      byte[] data = inflate();
      return isDelta ? applyDelta(ByteBuffer.wrap(data), content) : data;
    } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException _) {
      throw new PatchException(
          "the binary data for '%s' is damaged, or larger than %d MiB"
              .formatted(path, MAX_BYTES >> 20));
    }
  }

  private byte[] inflate() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    for (String line : lines) {
      // The first letter is the number of bytes on the line: A to Z for 1 to 26, a to z for 27 to
      // 52.
      ByteBuffer bytes = ByteBuffer.allocate(line.length());
      for (int start = 1; start < line.length(); start += 5) {
        bytes.putInt(
            line.substring(start, start + 5)
                .chars()
                .map(DIGITS::indexOf)
                .reduce(0, (value, digit) -> value * 85 + digit));
      }
      compressed.write(bytes.array(), 0, DIGITS.indexOf(line.charAt(0)) - 9);
    }
    try (InputStream in =
        new InflaterInputStream(new ByteArrayInputStream(compressed.toByteArray()))) {
      byte[] data = in.readNBytes(MAX_BYTES + 1);
      requireAllowedSize(data.length);
      return data;
    }
  }

  /// Follows the instructions of a delta, which `gitformat-pack` describes.
  private static byte[] applyDelta(ByteBuffer delta, byte[] base) throws IOException {
    // A delta starts with the old and the new size. The last byte of each has no sign bit.
    for (int sizes = 0; sizes < 2; ) {
      sizes += delta.get() >= 0 ? 1 : 0;
    }
    ByteArrayOutputStream result = new ByteArrayOutputStream();
    while (delta.hasRemaining()) {
      byte instruction = delta.get();
      if (instruction >= 0) {
        byte[] insertion = new byte[instruction];
        delta.get(insertion);
        result.writeBytes(insertion);
      } else {
        int offset = readSparseNumber(delta, instruction & 0xf);
        int length = readSparseNumber(delta, (instruction >> 4) & 0x7);
        result.write(base, offset, length == 0 ? 0x10000 : length);
      }
      requireAllowedSize(result.size());
    }
    return result.toByteArray();
  }

  /// Reads a little-endian number. Each bit of `presentBytes` says whether that byte is stored.
  private static int readSparseNumber(ByteBuffer delta, int presentBytes) {
    int number = 0;
    for (int i = 0; i < 4; i++) {
      if ((presentBytes & (1 << i)) != 0) {
        number |= Byte.toUnsignedInt(delta.get()) << (8 * i);
      }
    }
    return number;
  }

  private static void requireAllowedSize(int size) throws IOException {
    if (size > MAX_BYTES) {
      throw new IOException("too large");
    }
  }
}
