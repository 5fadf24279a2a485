package org.asaman.formats.wheel;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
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

/// The RECORD of a wheel: every file with its hash and size.
public final class RecordFile {
  /// Paths by the bytes of their UTF-8 form, which is the order of code points.
  static final Comparator<String> BYTEWISE =
      (a, b) ->
          Arrays.compareUnsigned(
              a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

  private RecordFile() {}

  private static final Pattern SIZE = Pattern.compile("[0-9]{0,18}");

  /// A file as listed: the hash is `algorithm=value`, the size a number; both may be empty.
  public record Entry(int line, String path, String hash, String size) {
    public boolean hasSha256(String hex) {
      return hash.equals("sha256=" + base64(HexFormat.of().parseHex(hex)));
    }
  }

  /// Reads the content of a RECORD file, strictly.
  public static List<Entry> parse(byte[] content, int most) {
    List<Entry> entries = new ArrayList<>();
    for (List<String> fields : RecordCsv.rows(utf8(content), most)) {
      int line = entries.size() + 1;
      if (fields.size() != 3) {
        throw new IllegalArgumentException("line " + line + ": is not a path, a hash and a size");
      }
      if (!SIZE.matcher(fields.get(2)).matches()) {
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

  /// The files that cannot have a hash in RECORD: itself, and signatures of it.
  static Set<String> withoutHash(String distInfo) {
    return Set.of(path(distInfo), path(distInfo) + ".jws", path(distInfo) + ".p7s");
  }

  /// The canonical RECORD: one line for each file, sorted by path, with SHA-256 and size; RECORD's
  /// own line without them; no line for a signature.
  static byte[] canonical(String distInfo, SortedMap<String, Digest> files) {
    Set<String> withoutHash = withoutHash(distInfo);
    StringBuilder text = new StringBuilder();
    files.forEach((path, digest) -> {
      if (path.equals(path(distInfo))) {
        text.append(RecordCsv.row(List.of(path, "", "")));
      } else if (!withoutHash.contains(path)) {
        String hash = "sha256=" + base64(HexFormat.of().parseHex(digest.hash()));
        text.append(RecordCsv.row(List.of(path, hash, Long.toString(digest.size()))));
      }
    });
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /// The form in which RECORD holds a hash: URL-safe, without padding.
  static String base64(byte[] hash) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
  }

  private static String utf8(byte[] content) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("is not UTF-8", e);
    }
  }
}
