package org.asaman.formats.wheel;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/// A wheel compatibility tag (PEP 425): interpreter, ABI and platform, in lower case.
public record WheelTag(String interpreter, String abi, String platform)
    implements Comparable<WheelTag> {

  /// The most tags that a set such as `py2.py3-none-any` may expand to. Only a malicious wheel
  /// comes near this limit.
  static final long MAX_TAGS = 10_000;

  public WheelTag {
    interpreter = interpreter.toLowerCase(Locale.ROOT);
    abi = abi.toLowerCase(Locale.ROOT);
    platform = platform.toLowerCase(Locale.ROOT);
  }

  /// Expands a compressed tag set such as `py2.py3-none-any`.
  public static SortedSet<WheelTag> parseSet(String text) {
    List<List<String>> parts =
        Arrays.stream(text.split("-", -1)).map(part -> List.of(part.split("\\.", -1))).toList();
    if (parts.size() != 3) {
      throw new IllegalArgumentException("'" + text + "' is not a tag of three parts");
    }
    if (parts.stream().anyMatch(part -> part.contains(""))) {
      throw new IllegalArgumentException("tag '" + text + "' has an empty part");
    }
    if (parts.stream().mapToLong(List::size).reduce(1, Math::multiplyExact) > MAX_TAGS) {
      throw new IllegalArgumentException("tag '" + text + "' stands for too many tags");
    }
    if (!parts.getFirst().stream().allMatch(WheelTag::isIdentifier)) {
      throw new IllegalArgumentException("tag '" + text + "' names no interpreter");
    }
    SortedSet<WheelTag> tags = new TreeSet<>();
    for (String interpreter : parts.get(0)) {
      for (String abi : parts.get(1)) {
        for (String platform : parts.get(2)) {
          tags.add(new WheelTag(interpreter, abi, platform));
        }
      }
    }
    return Collections.unmodifiableSortedSet(tags);
  }

  public boolean isAnyPlatform() {
    return platform.equals("any");
  }

  /// Mirrors Python's `str.isidentifier`.
  private static boolean isIdentifier(String text) {
    int first = text.codePointAt(0);
    return (first == '_' || Character.isUnicodeIdentifierStart(first))
        && text.codePoints()
            .allMatch(
                c -> Character.isUnicodeIdentifierPart(c) && !Character.isIdentifierIgnorable(c));
  }

  @Override
  public int compareTo(WheelTag other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return interpreter + "-" + abi + "-" + platform;
  }

  /// Returns true if the ABI is for a Python without the GIL, such as `cp314t` or `abi3t`.
  public boolean isFreeThreaded() {
    return abi.matches("abi3t|cp3.*t.*");
  }
}
