package org.asaman.formats.python;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.ExceptionTranslator;

/// The decoded text of a Python module, with every line ending normalized to `\n`.
public final class PythonSource {
  /// Matches a `coding:` comment on the first line, or on the second one if the first has no code.
  private static final Pattern DECLARATION_PATTERN =
      Pattern.compile(
          "(?:[ \t\f]*+(?:#[^\r\n]*+)?(?:\r\n?|\n))??[ \t\f]*+#[^\r\n]*?coding[:=][ \t]*+([\\w.-]+)");

  private static final Pattern UTF_7_PATTERN = Pattern.compile("\\+([A-Za-z0-9+/]*+)-?");
  private static final Pattern RAW_ESCAPE_PATTERN =
      Pattern.compile("\\\\(?:\\\\|(u\\p{XDigit}{4}|U\\p{XDigit}{8}))");

  private final String text;

  public PythonSource(String text) {
    String lines = text.indexOf('\r') < 0 ? text : text.replace("\r\n", "\n").replace('\r', '\n');
    this.text = lines.endsWith("\n") && !lines.endsWith("\\\n") ? lines : lines + "\n";
  }

  /// Decodes a file with the encoding in its `coding:` comment, as Python does. This matters
  /// because an encoding such as UTF-7 can hide code in what looks like a comment. Returns empty if
  /// the encoding is unsupported.
  public static Optional<PythonSource> decode(byte[] content) {
    String bytes = new String(content, ISO_8859_1);
    if (bytes.startsWith("\u00ef\u00bb\u00bf")) {
      return Optional.of(new PythonSource(new String(content, 3, content.length - 3, UTF_8)));
    }
    Matcher declaration = DECLARATION_PATTERN.matcher(bytes);
    String encoding =
        declaration.lookingAt()
            ? declaration.group(1).toLowerCase(Locale.ROOT).replace('_', '-')
            : "utf-8";
    return ExceptionTranslator.tryParse(() ->
        new PythonSource(
            switch (encoding) {
              case "utf-7", "utf7", "u7" -> decodeUtf7(bytes);
              case "unicode-escape" -> PythonTokenizer.unescape(new PythonSource(bytes).text);
              case "raw-unicode-escape" -> decodeRawEscapes(bytes);
              default -> new String(content, findCharset(encoding));
            }));
  }

  private static Charset findCharset(String encoding) {
    // Python ignores a suffix after `utf-8` or `latin-1`, as in Emacs's `utf-8-unix`.
    if (encoding.equals("utf-8") || encoding.startsWith("utf-8-")) {
      return UTF_8;
    }
    return encoding.matches("(latin-1|iso-8859-1|iso-latin-1)(-.*)?")
        ? ISO_8859_1
        : Charset.forName(Charset.isSupported(encoding) ? encoding : encoding.replace("-", ""));
  }

  private static String decodeUtf7(String bytes) {
    return UTF_7_PATTERN
        .matcher(bytes)
        .replaceAll(run ->
            run.group(1).isEmpty()
                ? "+"
                : Matcher.quoteReplacement(
                    new String(Base64.getDecoder().decode(run.group(1)), UTF_16BE)));
  }

  private static String decodeRawEscapes(String bytes) {
    return RAW_ESCAPE_PATTERN
        .matcher(bytes)
        .replaceAll(escape ->
            Matcher.quoteReplacement(
                escape.group(1) == null
                    ? escape.group()
                    : PythonTokenizer.unescape(escape.group())));
  }

  public String text() {
    return text;
  }

  /// Returns the 1-based number of the line that contains `offset`.
  public int findLineNumber(int offset) {
    return 1 + (int) text.chars().limit(offset).filter(c -> c == '\n').count();
  }

  /// Returns the start offset of the line that contains `offset`.
  public int findLineStart(int offset) {
    return text.lastIndexOf('\n', offset - 1) + 1;
  }

  /// Returns the line that contains `offset`, without its line break.
  public String findLine(int offset) {
    return text.substring(findLineStart(offset), text.indexOf('\n', offset));
  }
}
