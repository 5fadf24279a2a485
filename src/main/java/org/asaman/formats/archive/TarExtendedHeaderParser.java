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
import org.asaman.formats.text.TextDecoder;

/// Collects the extended headers that precede a tar member and override fields of its header: GNU
/// long names and PAX records (POSIX.1-2001).
final class TarExtendedHeaderParser {
  /// The largest size that fits in the size field of a ustar header.
  private static final long MAX_USTAR_SIZE = 0777_7777_7777L;

  private static final Pattern SIZE_PATTERN = Pattern.compile("[0-9]{1,18}");
  private static final Pattern RECORD_PREFIX_PATTERN = Pattern.compile("([0-9]{1,7}) ([^=]++)=");
  private static final int MAX_METADATA_VALUE_BYTES = 100;

  private final ArchiveValidationRules rules;
  private final Set<Character> seenTypes = new HashSet<>();

  /// The values that replace fields of the next tar header, by PAX keyword such as `path` or
  /// `size`. GNU long names are stored here too, as `path` and `linkpath`.
  private final Map<String, String> overrides = new HashMap<>();

  private String formatSuffix = "";

  TarExtendedHeaderParser(ArchiveValidationRules rules) {
    this.rules = rules;
  }

  boolean isEmpty() {
    return seenTypes.isEmpty();
  }

  /// Adds an extended header of type `L` (GNU long name), `K` (GNU long link target) or `x` (PAX).
  void add(char type, byte[] content) {
    rules.rejectIf(!seenTypes.add(type), "", "has two extended headers of one kind for one member");
    Map<String, String> records =
        switch (type) {
          case 'L' -> Map.of("path", parseLongName(content));
          case 'K' -> Map.of("linkpath", parseLongName(content));
          default -> parsePaxRecords(content);
        };
    formatSuffix = type == 'x' ? ", pax " + String.join(" ", records.keySet()) : ", long names";
    records.forEach((key, value) ->
        rules.rejectIf(overrides.put(key, value) != null, "", "has two long names"));
  }

  private String parseLongName(byte[] content) {
    return TextDecoder.tryDecodeUtf8(content)
        .map(text -> text.endsWith("\0") ? text.substring(0, text.length() - 1) : text)
        .filter(text -> !text.isEmpty() && text.indexOf('\0') < 0)
        .orElseThrow(() -> rules.badArchive("has a malformed long name"));
  }

  /// Parses a PAX header into a map from keyword to value. Each record is `LENGTH KEYWORD=VALUE`
  /// and a newline, where `LENGTH` covers the whole record. Malformed records are rejected, never
  /// skipped.
  SortedMap<String, String> parsePaxRecords(byte[] bytes) {
    SortedMap<String, String> records = new TreeMap<>();
    Matcher prefixMatcher =
        RECORD_PREFIX_PATTERN.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
    int offset = 0;
    while (offset < bytes.length) {
      if (!prefixMatcher.region(offset, bytes.length).lookingAt()) {
        throw malformedPaxHeader();
      }
      int end = offset + Integer.parseInt(prefixMatcher.group(1));
      if (end <= prefixMatcher.end() || end > bytes.length || bytes[end - 1] != '\n') {
        throw malformedPaxHeader();
      }
      String key =
          TextDecoder.tryDecodeUtf8(
                  Arrays.copyOfRange(bytes, prefixMatcher.start(2), prefixMatcher.end(2)))
              .orElseThrow(this::malformedPaxHeader);
      if (key.startsWith("GNU.sparse.") || key.equals("SCHILY.realsize")) {
        throw rules.badArchive("has a sparse file in it");
      }
      byte[] value = Arrays.copyOfRange(bytes, prefixMatcher.end(), end - 1);
      if (records.put(key, decodeValue(key, value)) != null) {
        throw rules.badArchive("has a PAX header with two values for " + key);
      }
      offset = end;
    }
    return records;
  }

  /// Decodes the value of a PAX header record. Only values that affect extraction, such as the
  /// path, are validated.
  ///
  /// Returns an empty string for an unknown key, because its value may be binary.
  private String decodeValue(String key, byte[] value) {
    return switch (key) {
      case "path", "linkpath", "size" ->
          TextDecoder.tryDecodeUtf8(value)
              .filter(text -> !text.isEmpty() && text.indexOf('\0') < 0)
              .orElseThrow(() -> rules.badArchive("has a PAX header with a malformed " + key));
      case "mtime", "uid", "gid", "uname", "gname" ->
          new String(
              value, 0, Math.min(value.length, MAX_METADATA_VALUE_BYTES), StandardCharsets.UTF_8);
      default -> "";
    };
  }

  private AsamanException malformedPaxHeader() {
    return rules.badArchive("has a malformed PAX header");
  }

  /// Returns a copy of `header` with the overrides from the extended headers applied.
  TarHeader applyTo(TarHeader header) {
    String name = overrides.getOrDefault("path", header.name());
    TarMemberMetadata metadata = header.metadata();
    return new TarHeader(
        name,
        overrides.getOrDefault("linkpath", header.linkTarget()),
        header.type(),
        overrides.containsKey("size")
            ? parseSize(overrides.get("size"), header.size(), name)
            : header.size(),
        header.isV7(),
        new TarMemberMetadata(
            metadata.mode(),
            overrides.getOrDefault("uid", metadata.uid()),
            overrides.getOrDefault("gid", metadata.gid()),
            overrides.getOrDefault("uname", metadata.userName()),
            overrides.getOrDefault("gname", metadata.groupName()),
            overrides.getOrDefault("mtime", metadata.mtime()),
            metadata.headerFormat() + formatSuffix));
  }

  /// Parses the `size` in a PAX header, and rejects it if it contradicts the regular tar header.
  /// Tools with and without PAX support would otherwise extract different files.
  ///
  /// A size of 8 GiB or more does not fit in the regular header, so `headerSize` may then be 0.
  private long parseSize(String digits, long headerSize, String memberName) {
    rules.rejectIf(!SIZE_PATTERN.matcher(digits).matches(), memberName, "has a malformed PAX size");
    long size = Long.parseLong(digits);
    if (size != headerSize && (size <= MAX_USTAR_SIZE || headerSize != 0)) {
      throw rules.badArchive(memberName, "has a PAX size that differs from its header's");
    }
    return size;
  }
}
