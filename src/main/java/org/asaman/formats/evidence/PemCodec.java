package org.asaman.formats.evidence;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Encodes and decodes PEM blocks, which start with a line such as `-----BEGIN PUBLIC KEY-----`.
public final class PemCodec {
  private static final Pattern BLOCK_PATTERN =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----\\s([^-]*)-----END \\1-----");

  private PemCodec() {}

  public static String encode(String label, byte[] content) {
    String body =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  /// Returns the decoded content of each PEM block by its label.
  static Map<String, byte[]> decode(String text) {
    Map<String, byte[]> blocks = new LinkedHashMap<>();
    Matcher matcher = BLOCK_PATTERN.matcher(text);
    while (matcher.find()) {
      blocks.put(matcher.group(1), Base64.getMimeDecoder().decode(matcher.group(2).strip()));
    }
    return blocks;
  }
}
