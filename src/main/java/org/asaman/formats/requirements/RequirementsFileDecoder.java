package org.asaman.formats.requirements;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decodes the bytes of a requirements file. The encoding comes from a byte order mark or a
/// `coding:` comment (PEP 263), and defaults to UTF-8.
///
/// Unlike pip, this never falls back to the locale's encoding, because the file could then mean
/// something different on another machine.
final class RequirementsFileDecoder {
  private static final Pattern CODING_PATTERN = Pattern.compile("coding[:=]\\s*([-\\w.]+)");

  /// UTF-32 is checked before UTF-16, because the UTF-32LE byte order mark starts with the UTF-16LE
  /// one.
  private static final List<Map.Entry<String, Charset>> BYTE_ORDER_MARKS =
      List.of(
          Map.entry("\u00ef\u00bb\u00bf", StandardCharsets.UTF_8),
          Map.entry("\u00ff\u00fe\0\0", StandardCharsets.UTF_32LE),
          Map.entry("\0\0\u00fe\u00ff", StandardCharsets.UTF_32BE),
          Map.entry("\u00ff\u00fe", StandardCharsets.UTF_16LE),
          Map.entry("\u00fe\u00ff", StandardCharsets.UTF_16BE));

  private RequirementsFileDecoder() {}

  /// Decodes the content of a requirements file.
  ///
  /// @throws IllegalArgumentException if the encoding is unknown or the bytes are invalid in it
  static String decode(byte[] content) {
    return decode(content, RequirementsFileDecoder::declaredCharset);
  }

  /// Decodes a file, using its byte order mark (BOM) to choose the encoding.
  ///
  /// @param fallbackCharset chooses the encoding if there is no BOM. It receives the file's content
  ///   as Latin-1 text
  static String decode(byte[] content, Function<String, Charset> fallbackCharset) {
    String latin1Text = new String(content, StandardCharsets.ISO_8859_1);
    for (Map.Entry<String, Charset> bom : BYTE_ORDER_MARKS) {
      int length = bom.getKey().length();
      if (latin1Text.startsWith(bom.getKey())) {
        return decodeStrictly(
            ByteBuffer.wrap(content, length, content.length - length), bom.getValue());
      }
    }
    Charset charset = fallbackCharset.apply(latin1Text);
    String lenientText = new String(content, charset);
    // Windows may save accented letters in a legacy code page. They are harmless in comments, so
    // tolerate them there.
    boolean invalidOnlyInComments =
        lenientText.contains("\ufffd")
            && LogicalRequirementsLine.parseAll(lenientText, Map.of()).stream()
                .noneMatch(line -> line.expandedText().contains("\ufffd"));
    return invalidOnlyInComments ? lenientText : decodeStrictly(ByteBuffer.wrap(content), charset);
  }

  private static Charset declaredCharset(String latin1Text) {
    String[] lines = latin1Text.split("\n", 3);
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

  private static String decodeStrictly(ByteBuffer bytes, Charset charset) {
    try {
      return charset.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException _) {
      throw new IllegalArgumentException("the file is not " + charset + " text");
    }
  }
}
