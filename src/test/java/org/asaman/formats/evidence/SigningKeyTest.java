package org.asaman.formats.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests reading and using private keys from asaman, OpenSSL and `ssh-keygen`. Each expected public
/// key comes from the tool that generated the private key.
final class SigningKeyTest {
  private static final byte[] MESSAGE = {1, 2, 3};

  @TempDir Path folder;

  private static Path resourcePath(String name) {
    try {
      return Path.of(Objects.requireNonNull(SigningKeyTest.class.getResource(name)).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static char[] passphrase() {
    return "secret".toCharArray();
  }

  @ParameterizedTest
  @CsvSource({
    "openssl-p256.pem, MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEiArpYp6LhP24hOSz82DDhjpLcKZrG99yblVxeOea51hEe6CyEehMlacxIiOmZQW5TUWEaospW1tzeYCqQjFt7Q==",
    "openssl-ec.pem, MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAECsmt2LP4nQ6beaEOTixkz7iiwFcgTiPNPs4AYG2vDEmNDIQRugGAgNJGSS2pAXp3vKl9Q+iiA8ZlLfjjWKKV4Q==",
    "openssl-ed25519.pem, MCowBQYDK2VwAyEA7WXqe5BaBO/HSEFAVyAiQQaPMF0v7iRJzIegPFT6xWU=",
    "openssl-encrypted.pem, MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEiArpYp6LhP24hOSz82DDhjpLcKZrG99yblVxeOea51hEe6CyEehMlacxIiOmZQW5TUWEaospW1tzeYCqQjFt7Q==",
    "ssh-ecdsa.pem, MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE1Lkiza/iZoYOYSj4FzUU7RnSFzqXj7fNosCMCUW5u6AfZkeNrhyHBntKP/WfT2vv37aknsfZp5XmG0EnVnqKAA==",
    "ssh-ed25519.pem, MCowBQYDK2VwAyEA7m30NXZ7eXzQaw7UkkqmUHsJpZQSgn65CV0li2guFXE="
  })
  void readsOpenSslAndOpenSshKeys(String name, String expectedPublicKey) {
    SigningKey key = SigningKey.read(resourcePath(name), SigningKeyTest::passphrase);
    assertThat(key.verifyingKey()).hasToString(expectedPublicKey);
    assertThat(VerifyingKey.parse(expectedPublicKey).verifies(MESSAGE, key.sign(MESSAGE))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "rsa.pem, neither a P-256 nor an Ed25519 key",
    "p384.pem, neither a P-256 nor an Ed25519 key",
    "ssh-encrypted.pem, ssh-keygen -p",
    "SigningKeyTest.class, contains no private key"
  })
  void explainsWhyKeyIsUnusable(String name, String expectedMessage) {
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> SigningKey.read(resourcePath(name), SigningKeyTest::passphrase))
        .withMessageContaining(expectedMessage);
  }

  @Test
  void decryptsKeyOnlyWithCorrectPassphrase() throws IOException {
    SigningKey key = SigningKey.generate();
    Path file = folder.resolve("key.pem");
    Files.writeString(file, key.toPem(passphrase()));
    assertThat(SigningKey.read(file, SigningKeyTest::passphrase).verifyingKey())
        .isEqualTo(key.verifyingKey());
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> SigningKey.read(file, () -> "other".toCharArray()))
        .withMessageContaining("wrong passphrase");
  }

  @Test
  void rejectsInvalidPassphraseOrKeyFile() throws IOException {
    SigningKey key = SigningKey.generate();
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> key.toPem("Käse".toCharArray()))
        .withMessageContaining("only printable ASCII");
    Path file = folder.resolve("key.pem");
    Files.writeString(file, key.verifyingKey().toPem().replaceFirst("...\n-----END", "\n-----END"));
    assertThatExceptionOfType(AsamanException.class)
        .isThrownBy(() -> SigningKey.readVerifyingKey(file, SigningKeyTest::passphrase))
        .withMessageContaining("is not a usable key");
  }

  @Test
  void rejectsTamperedMessageOrSignature() {
    SigningKey key = SigningKey.generate();
    byte[] signature = key.sign(MESSAGE);
    assertThat(key.verifyingKey().verifies(new byte[] {1, 2}, signature)).isFalse();
    assertThat(key.verifyingKey().verifies(MESSAGE, new byte[70])).isFalse();
  }
}
