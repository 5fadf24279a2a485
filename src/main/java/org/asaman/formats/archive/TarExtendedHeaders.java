package org.asaman.formats.archive;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;

/// What the headers before a member's own say about it: GNU long names and PAX records
/// (POSIX.1-2001).
final class TarExtendedHeaders {
  /// The most that an ustar header can say of a size.
  private static final long USTAR_SIZE = 0777_7777_7777L;

  private static final Pattern SIZE = Pattern.compile("[0-9]{1,18}");
  private static final Pattern RECORD = Pattern.compile("([0-9]{1,7}) ([^=]++)=");
  private static final int TOLD_BYTES = 100;

  private final ArchiveReadContext reading;
  private final Set<Character> types = new HashSet<>();

  /// The values by the keywords of PAX.
  private final Map<String, String> values = new HashMap<>();

  private String form = "";

  TarExtendedHeaders(ArchiveReadContext reading) {
    this.reading = reading;
  }

  boolean isEmpty() {
    return types.isEmpty();
  }

  /// Takes an extended header of type `L`, `K` (GNU: a long name, a long link target) or `x` (PAX).
  void add(char type, byte[] content) {
    reading.refuseIf(!types.add(type), "", "has two extended headers of one kind for one member");
    Map<String, String> records =
        switch (type) {
          case 'L' -> Map.of("path", longName(content));
          case 'K' -> Map.of("linkpath", longName(content));
          default -> parse(content);
        };
    form = type == 'x' ? ", pax " + String.join(" ", records.keySet()) : ", long names";
    records.forEach((key, value) -> {
      reading.refuseIf(values.put(key, value) != null, "", "has two long names");
    });
  }

  private String longName(byte[] content) {
    return TarHeader.utf8(content)
        .map(text -> text.endsWith("\0") ? text.substring(0, text.length() - 1) : text)
        .filter(text -> !text.isEmpty() && text.indexOf('\0') < 0)
        .orElseThrow(() -> reading.refused("has a malformed long name"));
  }

  /// The records of a PAX header by their keywords, each `LENGTH KEYWORD=VALUE` and a line feed,
  /// the length that of the whole record. Malformed ones are refused, never skipped.
  SortedMap<String, String> parse(byte[] bytes) {
    SortedMap<String, String> records = new TreeMap<>();
    Matcher beginning = RECORD.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
    int at = 0;
    while (at < bytes.length) {
      if (!beginning.region(at, bytes.length).lookingAt()) {
        throw malformed();
      }
      int end = at + Integer.parseInt(beginning.group(1));
      if (end <= beginning.end() || end > bytes.length || bytes[end - 1] != '\n') {
        throw malformed();
      }
      String key =
          TarHeader.utf8(Arrays.copyOfRange(bytes, beginning.start(2), beginning.end(2)))
              .orElseThrow(this::malformed);
      if (key.startsWith("GNU.sparse.") || key.equals("SCHILY.realsize")) {
        throw reading.refused("has a sparse file in it");
      }
      byte[] value = Arrays.copyOfRange(bytes, beginning.end(), end - 1);
      if (records.put(key, value(key, value)) != null) {
        throw reading.refused("has a PAX header with two values for " + key);
      }
      at = end;
    }
    return records;
  }

  /// Only the path, the link target and the size are ever acted upon; others, such as a time, are
  /// told as they stand and cannot do harm, or may be any bytes.
  private String value(String key, byte[] value) {
    return switch (key) {
      case "path", "linkpath", "size" ->
          TarHeader.utf8(value)
              .filter(text -> !text.isEmpty() && text.indexOf('\0') < 0)
              .orElseThrow(() -> reading.refused("has a PAX header with a malformed " + key));
      case "mtime", "uid", "gid", "uname", "gname" ->
          new String(value, 0, Math.min(value.length, TOLD_BYTES), StandardCharsets.UTF_8);
      default -> "";
    };
  }

  private AsamanException malformed() {
    return reading.refused("has a malformed PAX header");
  }

  /// The header with everything replaced that was said about it before.
  TarHeader applyTo(TarHeader header) {
    String name = values.getOrDefault("path", header.name());
    TarMemberMetadata facts = header.facts();
    return new TarHeader(
        name,
        values.getOrDefault("linkpath", header.link()),
        header.type(),
        values.containsKey("size") ? size(values.get("size"), header.size(), name) : header.size(),
        header.old(),
        new TarMemberMetadata(
            facts.mode(),
            values.getOrDefault("uid", facts.user()),
            values.getOrDefault("gid", facts.group()),
            values.getOrDefault("uname", facts.userName()),
            values.getOrDefault("gname", facts.groupName()),
            values.getOrDefault("mtime", facts.time()),
            facts.form() + form));
  }

  /// A PAX size that the header could have held itself must be the header's: otherwise a reader
  /// without PAX finds the next header elsewhere.
  private long size(String digits, long headerSize, String member) {
    reading.refuseIf(!SIZE.matcher(digits).matches(), member, "has a malformed PAX size");
    long size = Long.parseLong(digits);
    if (size != headerSize && (size <= USTAR_SIZE || headerSize != 0)) {
      throw reading.refused(member, "has a PAX size that differs from its header's");
    }
    return size;
  }
}
