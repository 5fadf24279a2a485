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
  record Match(long start, long end, Map<String, Long> values) {
    long get(String name) {
      return values.getOrDefault(name, -1L);
    }
  }

  private final List<List<String>> forms;

  MachineCodeBytePattern(String... forms) {
    this.forms = Arrays.stream(forms).map(form -> List.of(form.split(" "))).toList();
  }

  @Nullable Match at(ElfMemoryImage image, long start) {
    for (List<String> form : forms) {
      Match match = match(form, image, start);
      if (match != null) {
        return match;
      }
    }
    return null;
  }

  private static @Nullable Match match(List<String> form, ElfMemoryImage image, long start) {
    Map<String, Long> values = new HashMap<>();
    long at = start;
    for (String word : form) {
      if (word.startsWith("@") || word.startsWith("#")) {
        int width = word.endsWith("/1") ? 1 : 4;
        if (!image.has(at, width, ElfMemoryImage.EXECUTE)) {
          return null;
        }
        long value = image.signed(at, width) + (word.startsWith("@") ? at + width : 0);
        Long earlier = values.put(word.substring(1).replace("/1", ""), value);
        if (earlier != null && earlier != value) {
          return null;
        }
        at += width;
      } else {
        int length = word.length() / 2;
        if (image.has(at, length, ElfMemoryImage.EXECUTE)
            && word.startsWith(image.hex(at, length))) {
          at += length;
        } else if (!word.endsWith("?")) {
          return null;
        }
      }
    }
    return new Match(start, at, values);
  }
}
