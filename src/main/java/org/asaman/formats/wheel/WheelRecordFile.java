package org.asaman.formats.wheel;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.text.TextDecoder;

/// Reads and writes a wheel's RECORD, which lists every file with its hash and size.
public final class WheelRecordFile {
  /// Orders paths by their UTF-8 bytes, which equals code point order.
  static final Comparator<String> UTF8_ORDER =
      (a, b) ->
          Arrays.compareUnsigned(
              a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

  private static final Pattern SIZE_PATTERN = Pattern.compile("[0-9]{0,18}");

  private WheelRecordFile() {}

  /// One line of RECORD. `hash` has the form `algorithm=value`, and `size` is a decimal number.
  /// Both may be empty.
  public record Entry(int line, String path, String hash, String size) {
    public boolean hasSha256(String hex) {
      return hash.equals("sha256=" + encodeHash(HexFormat.of().parseHex(hex)));
    }
  }

  /// Whether the size field of a RECORD line is absent or a number. uv rejects a wheel with any
  /// other size, although pip installs it.
  static boolean hasValidSize(List<String> fields) {
    return fields.size() < 3 || SIZE_PATTERN.matcher(fields.get(2)).matches();
  }

  /// Parses a RECORD file strictly.
  ///
  /// @throws IllegalArgumentException if it is malformed or has more than `maxEntries` lines
  public static List<Entry> parse(byte[] content, int maxEntries) {
    List<Entry> entries = new ArrayList<>();
    String text =
        TextDecoder.tryDecodeUtf8(content)
            .orElseThrow(() -> new IllegalArgumentException("is not UTF-8"));
    for (List<String> fields : WheelRecordCsv.parse(text, maxEntries)) {
      int line = entries.size() + 1;
      if (fields.size() != 3) {
        throw new IllegalArgumentException("line " + line + ": is not a path, a hash and a size");
      }
      if (!hasValidSize(fields)) {
        throw new IllegalArgumentException(
            "line " + line + ": '" + fields.get(2) + "' is not a size");
      }
      entries.add(new Entry(line, fields.get(0), fields.get(1), fields.get(2)));
    }
    return entries;
  }

  static String path(String distInfo) {
    return distInfo + "/RECORD";
  }

  /// Returns the paths that cannot have a hash in RECORD: RECORD itself and its signatures.
  static Set<String> unhashedPaths(String distInfo) {
    return Set.of(path(distInfo), path(distInfo) + ".jws", path(distInfo) + ".p7s");
  }

  /// Generates a RECORD file with one line per file, sorted by path. The line for RECORD has no
  /// hash or size. Signature files such as `RECORD.jws` get no line.
  static byte[] renderCanonical(String distInfo, SortedMap<String, Digest> files) {
    Set<String> unhashedPaths = unhashedPaths(distInfo);
    StringBuilder text = new StringBuilder();
    files.forEach((path, digest) -> {
      if (path.equals(path(distInfo))) {
        text.append(WheelRecordCsv.formatLine(List.of(path, "", "")));
      } else if (!unhashedPaths.contains(path)) {
        String hash = "sha256=" + encodeHash(HexFormat.of().parseHex(digest.hash()));
        text.append(WheelRecordCsv.formatLine(List.of(path, hash, Long.toString(digest.size()))));
      }
    });
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /// Encodes a hash as RECORD requires: URL-safe Base64 without padding.
  public static String encodeHash(byte[] hash) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
  }
}
