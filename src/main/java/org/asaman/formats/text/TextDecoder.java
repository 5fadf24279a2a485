package org.asaman.formats.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.function.Uncheck;
import org.apache.commons.io.input.BOMInputStream;
import org.asaman.formats.problem.ExceptionTranslator;

/// Decodes text without guessing its encoding. The locale plays no part, so a file means the same
/// on every machine.
public final class TextDecoder {
  private TextDecoder() {}

  /// Decodes a file in the encoding that its byte order mark names, or else as UTF-8. Drops the
  /// mark.
  ///
  /// @throws IllegalArgumentException if the bytes are invalid in that encoding
  public static String decode(byte[] content) {
    return withoutByteOrderMark(decodeAs(content, findMarkedCharset(content).orElse(UTF_8)));
  }

  /// Like [#decode], but replaces invalid bytes with U+FFFD. Use it only to search a file that may
  /// be cut off, or may not be text at all.
  public static String decodeLossily(byte[] content) {
    return withoutByteOrderMark(new String(content, findMarkedCharset(content).orElse(UTF_8)));
  }

  /// Decodes a format that prescribes or declares its encoding. Keeps a byte order mark as U+FEFF.
  ///
  /// @throws IllegalArgumentException if the bytes are invalid in `charset`, or contain a NUL
  public static String decodeAs(byte[] content, Charset charset) {
    String text = decodeStrictly(content, charset);
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException(
          "it has NUL characters, so it is not " + charset + " text");
    }
    return text;
  }

  private static String decodeStrictly(byte[] content, Charset charset) {
    ByteBuffer bytes = ByteBuffer.wrap(content);
    try {
      return charset.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      String validText = new String(content, 0, bytes.position(), charset);
      long line = 1 + validText.chars().filter(character -> character == '\n').count();
      throw new IllegalArgumentException("line " + line + " is not " + charset + " text", e);
    }
  }

  /// Returns empty if `content` is not valid UTF-8. Keeps a byte order mark as U+FEFF.
  public static Optional<String> tryDecodeUtf8(byte[] content) {
    // This constructor is much faster than a decoder, and turns every invalid byte into U+FFFD.
    String text = new String(content, UTF_8);
    return text.indexOf('\ufffd') < 0
        ? Optional.of(text)
        : ExceptionTranslator.tryParse(() -> decodeStrictly(content, UTF_8));
  }

  /// Returns the encoding that the byte order mark at the start of `content` names.
  public static Optional<Charset> findMarkedCharset(byte[] content) {
    BOMInputStream.Builder stream =
        BOMInputStream.builder()
            .setByteArray(content)
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE);
    return Optional.ofNullable(Uncheck.get(() -> stream.get().getBOMCharsetName()))
        .map(Charset::forName);
  }

  public static String withoutByteOrderMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
