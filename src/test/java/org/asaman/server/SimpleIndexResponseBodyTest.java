package org.asaman.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimpleIndexResponseBodyTest {
  /// Checks content negotiation with the `Accept` headers that pip, uv, Poetry and browsers send.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application/vnd.pypi.simple.v1+json, application/vnd.pypi.simple.v1+html; q=0.1, text/html; q=0.01 | application/vnd.pypi.simple.v1+json",
        "application/vnd.pypi.simple.v1+json, application/vnd.pypi.simple.v1+html;q=0.2, text/html;q=0.01 | application/vnd.pypi.simple.v1+json",
        "text/html | text/html; charset=utf-8",
        "*/* | text/html; charset=utf-8",
        "application/vnd.pypi.simple.v1+html | application/vnd.pypi.simple.v1+html"
      })
  void selectsContentTypeFromAcceptHeader(String acceptHeader, String expected) {
    assertThat(SimpleIndexResponseBody.negotiateContentType(acceptHeader)).isEqualTo(expected);
  }
}
