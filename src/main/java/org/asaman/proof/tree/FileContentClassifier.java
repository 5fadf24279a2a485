package org.asaman.proof.tree;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/// What the bytes of a file are, whatever its name says.
public final class FileContentClassifier {
  private FileContentClassifier() {}

  /// One character for each byte, so that different bytes stay different.
  public static String text(byte[] content) {
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  /// The same with LF for each CRLF.
  public static String withLf(byte[] content) {
    return text(content).replace("\r\n", "\n");
  }

  public static boolean isElf(byte[] content) {
    return startsWith(content, "\177ELF");
  }

  /// Machine code, a script, or a zip file, which Python can import from.
  public static boolean isProgram(byte[] content) {
    return isElf(content) || startsWith(content, "#!") || startsWith(content, "PK\3\4");
  }

  public static boolean isPlainText(byte[] content) {
    return !isProgram(content) && text(content).indexOf(0) < 0;
  }

  /// One JSON object or array, and nothing after it.
  public static boolean isJson(byte[] content) {
    try (JsonParser parser = JsonMapper.shared().createParser(content)) {
      JsonToken first = parser.nextToken();
      return first != null && first.isStructStart() && parser.skipChildren().nextToken() == null;
    } catch (JacksonException _) {
      return false;
    }
  }

  /// Whether two texts are equal but for CRLF and LF. A lone CR counts: it ends a Python comment.
  public static boolean sameLines(byte[] one, byte[] other) {
    String lines = withLf(one);
    return lines.indexOf(0) < 0 && lines.equals(withLf(other));
  }

  private static boolean startsWith(byte[] content, String start) {
    return text(Arrays.copyOf(content, start.length())).equals(start);
  }
}
