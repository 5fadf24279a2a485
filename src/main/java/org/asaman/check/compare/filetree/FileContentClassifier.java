package org.asaman.check.compare.filetree;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.asaman.formats.wheel.MachineCode;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/// Classifies a file as a program, plain text or JSON by its bytes rather than its name.
public final class FileContentClassifier {
  private FileContentClassifier() {}

  /// Decodes each byte as one character (ISO 8859-1), so that different bytes always give different
  /// strings.
  public static String decodeLatin1(byte[] content) {
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  /// Decodes the bytes as ISO 8859-1 and replaces each CRLF with LF.
  public static String decodeLatin1WithLf(byte[] content) {
    return decodeLatin1(content).replace("\r\n", "\n");
  }

  /// Returns true if the content starts like an ELF binary, a `#!` script or a ZIP archive. ZIP
  /// archives count because Python can import code from them.
  public static boolean isProgram(byte[] content) {
    return MachineCode.isElf(content) || startsWith(content, "#!") || startsWith(content, "PK\3\4");
  }

  public static boolean isPlainText(byte[] content) {
    return !isProgram(content) && decodeLatin1(content).indexOf(0) < 0;
  }

  /// Returns true if the content is a single JSON object or array with no trailing data.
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

  /// Returns true if two text files are equal after each CRLF is replaced with LF.
  public static boolean equalsIgnoringLineEndings(byte[] first, byte[] second) {
    // Do not simply drop every CR. Python treats a lone CR as a line break, so inserting one into a
    // comment turns the rest of the comment into code.
    String normalizedText = decodeLatin1WithLf(first);
    return normalizedText.indexOf(0) < 0 && normalizedText.equals(decodeLatin1WithLf(second));
  }

  private static boolean startsWith(byte[] content, String prefix) {
    return decodeLatin1(Arrays.copyOf(content, prefix.length())).equals(prefix);
  }
}
