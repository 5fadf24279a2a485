package org.asaman.build.execution.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RemoteServerUrlTest {
  @ParameterizedTest
  @CsvSource({
    "grpc://host:80, false, host, 80, ''",
    "grpcs://host.example:443/main, true, host.example, 443, main",
    "grpcs://host:443/a/b/, true, host, 443, a/b",
    "grpc://[::1]:80, false, [::1], 80, ''",
    "grpc://127.0.0.1:65535/, false, 127.0.0.1, 65535, ''"
  })
  void parsesValidUrl(String text, boolean tls, String host, int port, String instance) {
    RemoteServerUrl url = RemoteServerUrl.parse(text);
    assertThat(url).isEqualTo(new RemoteServerUrl(tls, host, port, instance));
    assertThat(RemoteServerUrl.parse(url.toString())).isEqualTo(url);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "host",
        "host:80",
        "http://host:80",
        "grpc:host:80",
        "grpc://host",
        "grpc://:80",
        "grpc://host:80?a=b",
        "grpc://host:80#a",
        "grpc://ho st:80",
        "grpc://host:0",
        "grpc://host:65536",
        "grpc://host:99999999999",
        "grpc://host:-1",
        "unix:/run/socket"
      })
  void showsExpectedFormatForInvalidUrl(String text) {
    assertThatThrownBy(() -> RemoteServerUrl.parse(text))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("use the form `grpc://HOST:PORT`");
  }

  @Test
  void rejectsCredentialsInUrlWithoutPrintingThem() {
    assertThatThrownBy(() -> RemoteServerUrl.parse("grpcs://me:secret@host:443"))
        .isInstanceOf(AsamanException.class)
        .hasMessage(
            "invalid URL for the remote build server or cache: the URL contains credentials;"
                + " pass the credentials with `--remote-header` instead");
  }
}
