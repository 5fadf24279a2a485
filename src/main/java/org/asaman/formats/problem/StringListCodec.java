package org.asaman.formats.problem;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Converts a list of strings to one line of ASCII text and back, for caches.
///
/// Each value is URL-encoded and ends with a comma, so an empty list differs from one empty value.
public final class StringListCodec {
  private StringListCodec() {}

  /// Encodes the `toString()` of each value.
  public static String encode(Collection<?> values) {
    StringBuilder line = new StringBuilder();
    for (Object value : values) {
      line.append(URLEncoder.encode(value.toString(), UTF_8)).append(',');
    }
    return line.toString();
  }

  /// Ignores any text after the last comma.
  ///
  /// @throws IllegalArgumentException if a value has a malformed `%` escape
  public static List<String> decode(String line) {
    String[] fields = line.split(",", -1);
    return Stream.of(fields)
        .limit(fields.length - 1)
        .map(field -> URLDecoder.decode(field, UTF_8))
        .toList();
  }
}
