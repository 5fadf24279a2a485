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
  public static String decodeLatin1(byte[] content) {
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  /// The same with LF for each CRLF.
  public static String decodeLatin1WithLf(byte[] content) {
    return decodeLatin1(content).replace("\r\n", "\n");
  }

  public static boolean isElf(byte[] content) {
    return startsWith(content, "\177ELF");
  }

  /// Machine code, a script, or a zip file, which Python can import from.
  public static boolean isProgram(byte[] content) {
    return isElf(content) || startsWith(content, "#!") || startsWith(content, "PK\3\4");
  }

  public static boolean isPlainText(byte[] content) {
    return !isProgram(content) && decodeLatin1(content).indexOf(0) < 0;
  }

  /// One JSON object or array, and nothing after it.
  public static boolean isJson(byte[] content) {
    try (JsonParser parser = JsonMapper.shared().createParser(content)) {
      JsonToken firstToken = parser.nextToken();
      return firstToken != null
          && firstToken.isStructStart()
          && parser.skipChildren().nextToken() == null;
    } catch (JacksonException _) {
      return false;
    }
  }

  /// Whether two texts are equal but for CRLF and LF. A lone CR counts: it ends a Python comment.
  public static boolean equalsIgnoringLineEndings(byte[] first, byte[] second) {
    String normalizedText = decodeLatin1WithLf(first);
    return normalizedText.indexOf(0) < 0 && normalizedText.equals(decodeLatin1WithLf(second));
  }

  private static boolean startsWith(byte[] content, String prefix) {
    return decodeLatin1(Arrays.copyOf(content, prefix.length())).equals(prefix);
  }
}
