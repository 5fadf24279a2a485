package org.asaman.host.index.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.http.HttpProxySelector;
import org.asaman.host.index.settings.IndexUrl;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialProviderTest {
  private static final String NETRC =
      """
      machine files.example login files password 1
      machine localhost login local password 2
      default login any password 3:/@ +%
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "https://index.example/simple/foo/, any:3:/@ +%",
    "https://index.example/files/foo.whl, any:3:/@ +%",
    "https://INDEX.example:443/files/foo.whl, any:3:/@ +%",
    "http://index.example/files/foo.whl,",
    "https://index.example:8443/files/foo.whl,",
    "http://localhost:8080/files/foo.whl, local:2",
    "http://localhost:8081/files/foo.whl,",
    "https://links.example/foo.whl, own:4",
    "https://files.example/foo.whl, files:1",
    "http://files.example/foo.whl,",
    "https://files.example:8443/foo.whl,",
    "https://stranger.example/foo.whl,",
  })
  void sendsCredentialsOnlyToConfiguredOrNetrcHosts(String url, String expectedCredentials)
      throws IOException {
    Path netrc =
        Files.writeString(folder.resolve("netrc"), NETRC.replace("3:/@ +%", "\"3:/@ +%\""));
    IndexConfiguration configuration =
        IndexConfiguration.of(
                IndexUrl.of("https://index.example/simple"),
                IndexUrl.of("http://localhost:8080/simple"))
            .withOptions(
                IndexOptionsFixture.withFindLinks(
                    URI.create("https://own:4@links.example/"), folder.toUri()));

    assertThat(
            configuration
                .createCredentialProvider(Map.of("NETRC", netrc.toString()))
                .authorization(URI.create(url), URI.create(url)))
        .isEqualTo(
            Optional.ofNullable(expectedCredentials).map(HttpProxySelector::basicAuthHeader));
  }
}
