package org.asaman.machinecode;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A pattern that matches machine code, written as space-separated tokens:
///
/// - `ff25` matches these bytes, given in hex.
/// - `f2?` matches optional bytes.
/// - `@name` matches a 4-byte relative address and captures the address it points to.
/// - `@name/1` does so for a 1-byte relative address.
/// - `#name` captures a 4-byte integer.
///
/// A name that occurs twice must capture the same value.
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
