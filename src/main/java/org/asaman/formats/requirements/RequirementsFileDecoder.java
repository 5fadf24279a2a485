package org.asaman.formats.requirements;

import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.text.TextDecoder;

/// Decodes the bytes of a requirements file. The encoding comes from a byte order mark or a
/// `coding:` comment (PEP 263), and defaults to UTF-8.
///
/// Unlike pip, this never falls back to the locale's encoding, because the file could then mean
/// something different on another machine.
final class RequirementsFileDecoder {
  private static final Pattern CODING_PATTERN = Pattern.compile("coding[:=]\\s*([-\\w.]+)");

  private RequirementsFileDecoder() {}

  /// Decodes the content of a requirements file.
  ///
  /// @throws IllegalArgumentException if the encoding is unknown, the bytes are invalid in it, or
  ///   pip and uv would read different lines
  static String decode(byte[] content) {
    if (TextDecoder.findMarkedCharset(content).isPresent()) {
      return TextDecoder.decode(content);
    }
    Charset charset = declaredCharset(content);
    String text = TextDecoder.decodeAs(content, charset);
    // uv ignores the `coding:` comment, so the comment could hide a requirement that uv installs.
    if (TextDecoder.tryDecodeUtf8(content)
        .filter(utf8 -> !utf8.equals(text) && !listLines(utf8).equals(listLines(text)))
        .isPresent()) {
      throw new IllegalArgumentException(
          "pip reads it as " + charset + " because of its `coding:` comment, and uv as UTF-8");
    }
    return text;
  }

  private static List<String> listLines(String text) {
    return LogicalRequirementsLine.parseAll(text, Map.of()).stream()
        .map(LogicalRequirementsLine::expandedText)
        .toList();
  }

  private static Charset declaredCharset(byte[] content) {
    String[] lines = new String(content, StandardCharsets.ISO_8859_1).split("\n", 3);
    for (int i = 0; i < Math.min(2, lines.length); i++) {
      Matcher matcher = CODING_PATTERN.matcher(lines[i]);
      if (lines[i].startsWith("#") && matcher.find()) {
        return lookUpCharset(matcher.group(1));
      }
    }
    return StandardCharsets.UTF_8;
  }

  /// Looks up a charset by its Python name, including aliases that Java lacks, such as `latin-1`
  /// and `utf_8`.
  private static Charset lookUpCharset(String name) {
    String normalizedName = name.toLowerCase(Locale.ROOT).replace('_', '-');
    try {
      return Charset.forName(
          switch (normalizedName) {
            case "latin-1" -> "iso-8859-1";
            case "utf-8-sig" -> "utf-8";
            default -> normalizedName;
          });
    } catch (IllegalCharsetNameException | UnsupportedCharsetException _) {
      throw new IllegalArgumentException("the file declares the unknown encoding '" + name + "'");
    }
  }
}
