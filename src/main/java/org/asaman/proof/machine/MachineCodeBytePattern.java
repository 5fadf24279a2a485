package org.asaman.proof.machine;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Known machine code, as words with a space between them. A word is bytes in hexadecimal, which a
/// final `?` makes optional, or `@name` for a relative address of four bytes. `@name/1` has one
/// byte, and `#name` is a number of four. A name that occurs twice has the same value.
final class MachineCodeBytePattern {
  record Match(long start, long end, Map<String, Long> captures) {
    long get(String name) {
      return captures.getOrDefault(name, -1L);
    }
  }

  private final List<List<String>> alternatives;

  MachineCodeBytePattern(String... alternatives) {
    this.alternatives =
        Arrays.stream(alternatives).map(alternative -> List.of(alternative.split(" "))).toList();
  }

  @Nullable Match matchAt(ElfMemoryImage image, long start) {
    for (List<String> tokens : alternatives) {
      Match match = matchTokens(tokens, image, start);
      if (match != null) {
        return match;
      }
    }
    return null;
  }

  private static @Nullable Match matchTokens(
      List<String> tokens, ElfMemoryImage image, long start) {
    Map<String, Long> captures = new HashMap<>();
    long address = start;
    for (String token : tokens) {
      if (token.startsWith("@") || token.startsWith("#")) {
        int widthBytes = token.endsWith("/1") ? 1 : 4;
        if (!image.isMapped(address, widthBytes, ElfMemoryImage.EXECUTE)) {
          return null;
        }
        long value =
            image.readSigned(address, widthBytes)
                + (token.startsWith("@") ? address + widthBytes : 0);
        Long previousValue = captures.put(token.substring(1).replace("/1", ""), value);
        if (previousValue != null && previousValue != value) {
          return null;
        }
        address += widthBytes;
      } else {
        int length = token.length() / 2;
        if (image.isMapped(address, length, ElfMemoryImage.EXECUTE)
            && token.startsWith(image.readHex(address, length))) {
          address += length;
        } else if (!token.endsWith("?")) {
          return null;
        }
      }
    }
    return new Match(start, address, captures);
  }
}
