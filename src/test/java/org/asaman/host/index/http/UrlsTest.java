package org.asaman.host.index.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.IndexUrl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlsTest {

  @ParameterizedTest
  @CsvSource({
    "http://h/a b.tar.gz, http://h/a%20b.tar.gz",
    "http://h/a%20b.tar.gz, http://h/a%20b.tar.gz",
    "http://h/50%.zip, http://h/50%25.zip",
    "http://h/é, http://h/%C3%A9",
    "http://h/a|b^c`, http://h/a%7Cb%5Ec%60",
    "http://h/x#sha256=00#11, http://h/x#sha256=00%2311",
  })
  void percentEncodesIllegalCharacters(String text, String expectedUrl) {
    assertThat(Urls.parse(text)).isEqualTo(URI.create(expectedUrl));
  }

  @ParameterizedTest
  @CsvSource({
    "http://user:secret@host:81/simple/?token=secret#secret, http://host:81/simple/",
    "https://secret@host/x@y/, https://host/x@y/",
    "https://us%40er:se%3Acret@host/, https://host/",
    "file:///a%20b/c, /a b/c",
  })
  void redactsCredentials(String url, String expected) {
    assertThat(Urls.redact(URI.create(url))).isEqualTo(expected).doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://user:secret@@host/",
        // This URL is invalid because the slash in the password is not escaped.
        "http://user:sec/ret@host/",
        "http://user:secret@bad_host!/",
        "http://user:secret@[::/",
        "ftp://user:secret@host/",
        "ftp://user:sec#ret@host/",
        "http://user:sec?ret@host/",
        "http://bad_host!/?token=a@secret",
        "svn+ssh://user:secret@host/",
      })
  void rejectsInvalidUrlWithoutLeakingCredentials(String text) {
    assertThatThrownBy(() -> Urls.parseUrlOrPath(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("sec");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://files.example.org/a",
        "https://localhost/a",
        "https://a.localhost./a",
        "https://127.0.0.1/a",
        "https://127.1/a",
        "https://2130706433/a",
        "https://0x7f000001/a",
        "https://0.0.0.0/a",
        "https://[::1]/a",
        "https://machine/a",
        "https:///a",
        "file:///dev/stdin",
        "a"
      })
  void sanitizingReplacesLocalAndNonHttpsUrlsWithPlaceholder(String url) {
    assertThat(PackageIndexClient.sanitizeUntrustedUrl(Optional.of(URI.create(url))))
        .isEqualTo(URI.create("file:///nowhere/"));
  }

  @Test
  void acceptsRemoteHttpsUrl() {
    URI url = URI.create("https://files.example.org/a.tar.gz");
    assertThat(PackageIndexClient.sanitizeUntrustedUrl(Optional.of(url))).isEqualTo(url);
  }

  @Test
  void convertsLocalPathToFileUrl() {
    assertThat(Urls.parseUrlOrPath("/srv/simple index"))
        .isEqualTo(Path.of("/srv/simple index").toUri());
    assertThat(Urls.parseUrlOrPath("rel")).isEqualTo(Path.of("rel").toAbsolutePath().toUri());
  }

  @Test
  void normalizesOriginToSchemeHostAndPort() {
    assertThat(Urls.origin(URI.create("HTTPS://u@Host/x"))).isEqualTo("https://host:443");
    assertThat(Urls.origin(URI.create("http://host:8080/"))).isEqualTo("http://host:8080");
  }

  @Test
  void strippingCredentialsLeavesPathAndQueryIntact() {
    assertThat(Urls.withoutUserInfo(URI.create("http://u:p@h/u:p@x?q=u:p@")))
        .isEqualTo(URI.create("http://h/u:p@x?q=u:p@"));
  }

  @Test
  void publicUrlNeverRevealsCredentialsOrLocalPaths() {
    assertThat(
            PackageIndexClient.publicUrl(URI.create("https://u:secret@h/a/b.zip?token=secret#x")))
        .contains(URI.create("https://h/a/b.zip"));
    assertThat(PackageIndexClient.publicUrl(URI.create("file:///home/me/b.zip"))).isEmpty();
  }

  @Test
  void addsTrailingSlashToIndexUrl() {
    assertThat(IndexUrl.of("http://h/simple").url()).isEqualTo(URI.create("http://h/simple/"));
    assertThat(IndexUrl.of("http://u:secret@h/simple")).hasToString("http://h/simple/");
  }

  @ParameterizedTest
  @CsvSource({
    "https://index.example/simple/a/, http://127.0.0.1:80/stop, false",
    "https://index.example/simple/a/, https://localhost/a.zip, false",
    "https://index.example/simple/a/, http://0.0.0.0/a.zip, false",
    "https://index.example/simple/a/, https://files.example/a.zip, true",
    "http://localhost:8080/simple/a/, http://127.0.0.1:80/a.zip, true",
    "file:///wheels/index.html, http://127.0.0.1:80/a.zip, true"
  })
  void rejectsLinksFromRemotePagesToLocalhost(String page, String link, boolean isAllowed) {
    assertThat(Urls.resolveLink(URI.create(page), link).isPresent()).isEqualTo(isAllowed);
    assertThat(Urls.isLinkAllowed(URI.create(page), URI.create(link))).isEqualTo(isAllowed);
  }
}
