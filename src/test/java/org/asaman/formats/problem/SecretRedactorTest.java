package org.asaman.formats.problem;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretRedactorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          https://host/store?sp=r&sig=secret       | https://host/store?TOKEN
          https://host/store?secret                | https://host/store?TOKEN
          https://host/store?id=me@host&sig=secret | https://host/store?TOKEN
          https://me:se@cret@host/store?secret     | https://LOGIN@host/store?TOKEN
          https:/me:secret@host/store?secret       | https:/LOGIN@host/store?TOKEN
          https://me:se?cret@host/store            | https://LOGIN
          https://host?id=me@host&sig=secret       | https://LOGIN
          'host/store?sig=secret' is no file       | 'host/store?TOKEN' is no file
          """)
  void redactsCredentialsAndQueryStrings(String text, String expected) {
    assertThat(SecretRedactor.redact(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"what?.txt", "file:///a@b/c", "git+ssh://git@host/repo@main", "https://host/a? b"})
  void leavesTextWithoutSecretsUnchanged(String text) {
    assertThat(SecretRedactor.redact(text)).isEqualTo(text);
  }
}
