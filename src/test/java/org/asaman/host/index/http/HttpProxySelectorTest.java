package org.asaman.host.index.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpProxySelectorTest {
  private static final URI PROXY = URI.create("http://proxy:3128");

  private static Optional<URI> proxyFor(Map<String, String> environment, String url) {
    return new HttpProxySelector(Optional.empty(), environment).proxyFor(URI.create(url));
  }

  @Test
  void usesProxyVariableThatMatchesUrlScheme() {
    Map<String, String> environment =
        Map.of(
            "https_proxy", "http://proxy:3128", "HTTPS_PROXY", "http://other", "HTTP_PROXY", "p");

    assertThat(proxyFor(environment, "https://h/")).contains(PROXY);
    assertThat(proxyFor(environment, "http://h/")).contains(URI.create("http://p"));
    assertThat(proxyFor(Map.of("ALL_PROXY", "proxy:3128"), "http://h/")).contains(PROXY);
    assertThat(proxyFor(Map.of(), "http://h/")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'*', http://any/, true",
    "example.com, http://example.com/, true",
    "example.com, http://a.example.com/, true",
    "example.com, http://notexample.com/, false",
    ".example.com, http://a.Example.com/, true",
    "'a, example.com ,b', http://example.com/, true",
    "example.com:8080, http://example.com:8080/, true",
    "example.com:8080, http://example.com/, false",
    "10.0.0.0/8, http://10.1.2.3/, true",
    "10.0.0.0/8, http://11.1.2.3/, false",
    "192.168.4.0/22, http://192.168.7.255/, true",
    "192.168.4.0/22, http://192.168.8.0/, false",
    "0.0.0.0/0, http://1.2.3.4/, true",
    "10.0.0.0/8, http://ten/, false",
    "'', http://example.com/, false",
    "',', http://example.com/, false",
  })
  void bypassesProxyForHostsInNoProxy(String noProxy, String url, boolean expectBypass) {
    Map<String, String> environment = Map.of("http_proxy", "proxy:3128", "no_proxy", noProxy);

    assertThat(proxyFor(environment, url).isEmpty()).isEqualTo(expectBypass);
  }

  @Test
  void explicitProxySettingOverridesNoProxyVariable() {
    HttpProxySelector proxySelector =
        new HttpProxySelector(Optional.of(PROXY), Map.of("no_proxy", "*"));

    assertThat(proxySelector.proxyFor(URI.create("https://h/"))).contains(PROXY);
  }

  @Test
  void readsCredentialsFromProxyUrl() {
    assertThat(
            Urls.credentials(URI.create("http://u:p%40ss@proxy"))
                .map(HttpProxySelector::basicAuthHeader))
        .contains("Basic dTpwQHNz");
    assertThat(Urls.credentials(PROXY)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"socks5://u:secret@h:1", "https://u:secret@h", "http://u:secret@a b", ":"})
  void rejectsUnsupportedProxyUrlWithoutLeakingPassword(String text) {
    assertThatThrownBy(() -> HttpProxySelector.parseUrl(text))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("proxy")
        .hasMessageNotContaining("secret");
  }
}
