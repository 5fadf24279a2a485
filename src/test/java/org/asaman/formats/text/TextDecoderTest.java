package org.asaman.formats.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextDecoderTest {
  private static final String TEXT = "one\ncaf\u00e9\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void honoursAndDropsByteOrderMark(Charset charset) {
    byte[] content = ("\uFEFF" + TEXT).getBytes(charset);
    assertThat(TextDecoder.decode(content)).isEqualTo(TEXT);
    assertThat(TextDecoder.decodeLossily(content)).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", TEXT, "\ufffd"})
  void readsUtf8WithoutByteOrderMark(String text) {
    assertThat(TextDecoder.decode(text.getBytes(UTF_8))).isEqualTo(text);
    assertThat(TextDecoder.tryDecodeUtf8(text.getBytes(UTF_8))).contains(text);
  }

  @Test
  void namesLineAndEncodingOfInvalidBytes() {
    assertThatThrownBy(() -> TextDecoder.decode(TEXT.getBytes(ISO_8859_1)))
        .hasMessage("line 2 is not UTF-8 text");
    byte[] utf16 = ("\uFEFF" + TEXT).getBytes(UTF_16LE);
    assertThatThrownBy(() -> TextDecoder.decode(Arrays.copyOf(utf16, utf16.length - 1)))
        .hasMessage("line 2 is not UTF-16LE text");
  }

  @Test
  void byteOrderMarkDoesNotOverridePrescribedEncoding() {
    assertThat(TextDecoder.tryDecodeUtf8("\uFEFFa".getBytes(UTF_8))).contains("\uFEFFa");
    assertThat(TextDecoder.tryDecodeUtf8("\uFEFFa".getBytes(UTF_16LE))).isEmpty();
  }
}
