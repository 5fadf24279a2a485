package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.index.auth.Keyring;
import org.asaman.host.index.http.CaCertificates;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexSelector;
import org.asaman.testing.ConnectProxy;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SelfSignedCertificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests certificate verification, client certificates and proxy tunnels over real TLS connections.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IndexTlsTest {
  private static final ProjectName FOO = ProjectName.of("foo");
  private static final byte[] CONTENT = {1};

  private Path folder;
  private SelfSignedCertificate tls;
  private FakeIndex server;
  private FakeIndex mutualTlsServer;

  @BeforeAll
  void startServers(@TempDir Path tempDir) throws Exception {
    folder = tempDir;
    tls = SelfSignedCertificate.create(folder);
    server = new FakeIndex(tls.sslContext(), false).add("foo", "foo-1.tar.gz", CONTENT);
    mutualTlsServer = new FakeIndex(tls.sslContext(), true).add("foo", "foo-1.tar.gz", CONTENT);
  }

  @AfterAll
  void stopServers() {
    server.close();
    mutualTlsServer.close();
  }

  private record ClientSettings(
      Optional<Path> cert,
      Optional<Path> clientCert,
      Optional<URI> proxy,
      List<String> trustedHosts) {
    static final ClientSettings DEFAULT =
        new ClientSettings(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

    ClientSettings withCert(Path file) {
      return new ClientSettings(Optional.of(file), clientCert, proxy, trustedHosts);
    }

    ClientSettings withClientCert(Path file) {
      return new ClientSettings(cert, Optional.of(file), proxy, trustedHosts);
    }

    ClientSettings withProxy(String url) {
      return new ClientSettings(cert, clientCert, Optional.of(URI.create(url)), trustedHosts);
    }

    ClientSettings withTrustedHosts(String... hosts) {
      return new ClientSettings(cert, clientCert, proxy, List.of(hosts));
    }
  }

  private static boolean canFindProject(
      FakeIndex index, ClientSettings settings, Map<String, String> environment) {
    return canFindProject(index.indexUrl(), settings, environment);
  }

  private static boolean canFindProject(
      IndexUrl indexUrl, ClientSettings settings, Map<String, String> environment) {
    IndexConfiguration configuration =
        new IndexConfiguration(
            List.of(indexUrl),
            new CaCertificates(settings.cert(), Optional.empty()),
            settings.clientCert(),
            settings.proxy(),
            settings.trustedHosts(),
            Duration.ofSeconds(10),
            5,
            /* noIndex= */ false,
            List.of(),
            List.of(),
            PackageIndexSelector.NONE,
            Keyring.NONE);
    Backoff fastBackoff = new Backoff(Duration.ofMillis(1), Duration.ofMillis(1));
    return new PackageIndexClient(
            IndexOptionsFixture.DEFAULT,
            () -> configuration,
            environment,
            fastBackoff,
            Optional.empty())
        .findProject(FOO)
        .isPresent();
  }

  @Test
  void rejectsUntrustedCertificateWithoutRetry() {
    int requestCount = server.requests().size();

    assertThatThrownBy(() -> canFindProject(server, ClientSettings.DEFAULT, Map.of()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("the TLS connection failed")
        .hasMessageContaining("SSL_CERT_FILE")
        .hasMessageNotContaining("tried");
    assertThat(server.requests()).hasSize(requestCount);
  }

  @Test
  void usesCaCertificatesFromPipConfiguration() {
    assertThat(
            canFindProject(
                server, ClientSettings.DEFAULT.withCert(tls.certificateFile()), Map.of()))
        .isTrue();
    assertThat(canFindProject(server, ClientSettings.DEFAULT.withCert(folder), Map.of()))
        .as("a folder")
        .isTrue();
  }

  @Test
  void usesCaBundleFromEnvironmentVariables() {
    String bundle = tls.certificateFile().toString();

    assertThat(canFindProject(server, ClientSettings.DEFAULT, Map.of("SSL_CERT_FILE", bundle)))
        .isTrue();
    assertThat(canFindProject(server, ClientSettings.DEFAULT, Map.of("REQUESTS_CA_BUNDLE", bundle)))
        .isTrue();
    assertThat(canFindProject(server, ClientSettings.DEFAULT, Map.of("CURL_CA_BUNDLE", bundle)))
        .isTrue();
  }

  @Test
  void reportsMissingOrInvalidCertificateFiles() throws Exception {
    Path invalidPem = Files.writeString(folder.resolve("no.txt"), "no certificate");

    assertBadFile(ClientSettings.DEFAULT.withCert(invalidPem), Map.of(), invalidPem.toString());
    assertBadFile(
        ClientSettings.DEFAULT.withCert(Path.of("/missing.pem")), Map.of(), "/missing.pem");
    assertBadFile(ClientSettings.DEFAULT, Map.of("SSL_CERT_FILE", "/missing.pem"), "SSL_CERT_FILE");
    assertBadFile(
        ClientSettings.DEFAULT
            .withCert(tls.certificateFile())
            .withClientCert(tls.certificateFile()),
        Map.of(),
        "no unencrypted private key");
  }

  private void assertBadFile(
      ClientSettings settings, Map<String, String> environment, String expectedMessage) {
    assertThatThrownBy(() -> canFindProject(server, settings, environment))
        .isInstanceOfSatisfying(
            AsamanException.class, e -> assertThat(e.problem()).isInstanceOf(Problem.BadFile.class))
        .hasMessageContaining(expectedMessage);
  }

  @Test
  void skipsCertificateCheckForTrustedHost() {
    assertThat(
            canFindProject(server, ClientSettings.DEFAULT.withTrustedHosts("127.0.0.1"), Map.of()))
        .isTrue();
    assertThat(
            canFindProject(
                server, ClientSettings.DEFAULT.withTrustedHosts(server.authority()), Map.of()))
        .isTrue();
  }

  @Test
  void checksCertificateOfHostNotListedAsTrusted() {
    ClientSettings settings =
        ClientSettings.DEFAULT.withTrustedHosts(
            "127.0.0.2", mutualTlsServer.authority(), "localhost");

    assertThatThrownBy(() -> canFindProject(server, settings, Map.of()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("the TLS connection failed");
  }

  @Test
  void checksHostNameUnlessHostIsTrusted() {
    IndexUrl otherName =
        IndexUrl.of(server.indexUrl().toString().replace("127.0.0.1", "localhost"));
    ClientSettings settings = ClientSettings.DEFAULT.withCert(tls.certificateFile());

    assertThatThrownBy(() -> canFindProject(otherName, settings, Map.of()))
        .hasMessageContainingAll("the TLS connection failed", "matching localhost")
        .hasMessageNotContaining("tried");
    assertThat(canFindProject(otherName, settings.withTrustedHosts("localhost"), Map.of()))
        .isTrue();
  }

  @Test
  void authenticatesWithClientCertificate() throws Exception {
    ClientSettings settings = ClientSettings.DEFAULT.withCert(tls.certificateFile());
    // Also test the key in PKCS #1 format, which is the PKCS #8 encoding without its 26-byte
    // header.
    byte[] pkcs8 = tls.privateKey().getEncoded();
    Path pkcs1Pem =
        Files.writeString(
            folder.resolve("rsa.pem"),
            Files.readString(tls.certificateFile())
                + SelfSignedCertificate.encodePem(
                    "RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, 26, pkcs8.length)));

    assertThat(
            canFindProject(
                mutualTlsServer, settings.withClientCert(tls.keyAndCertificateFile()), Map.of()))
        .isTrue();
    assertThat(canFindProject(mutualTlsServer, settings.withClientCert(pkcs1Pem), Map.of()))
        .isTrue();
    assertThatThrownBy(() -> canFindProject(mutualTlsServer, settings, Map.of()))
        .isInstanceOf(AsamanException.class);
  }

  @Test
  void tunnelsHttpsThroughAuthenticatedProxy() throws Exception {
    try (ConnectProxy proxy = new ConnectProxy("Basic bWU6c2VjcmV0")) {
      ClientSettings settings = ClientSettings.DEFAULT.withCert(tls.certificateFile());

      assertThat(
              canFindProject(
                  server, settings.withProxy("http://me:secret@" + proxy.authority()), Map.of()))
          .isTrue();
      assertThat(proxy.requestLines())
          .containsExactly("CONNECT " + server.authority() + " HTTP/1.1");
      assertThat(server.requests().getLast().header("proxy-authorization")).isEmpty();

      assertThatThrownBy(() ->
              canFindProject(
                  server, settings.withProxy("http://me:wrong@" + proxy.authority()), Map.of()))
          .isInstanceOf(MachineSetupException.class)
          .hasMessageContaining("proxy")
          .hasMessageNotContaining("wrong");
    }
  }

  @Test
  void trustedHostOptionAppliesToIndexNotToProxy() throws Exception {
    try (ConnectProxy proxy = new ConnectProxy("Basic bWU6c2VjcmV0")) {
      ClientSettings settings =
          ClientSettings.DEFAULT.withProxy("http://me:secret@" + proxy.authority());
      assertThat(canFindProject(server, settings.withTrustedHosts(server.authority()), Map.of()))
          .isTrue();
      assertThatThrownBy(
              () -> canFindProject(server, settings.withTrustedHosts(proxy.authority()), Map.of()))
          .hasMessageContaining("the TLS connection failed");
    }
  }

  @Test
  void reportsProxyErrorIfHttpConnectReturns404() throws Exception {
    try (ConnectProxy proxy = new ConnectProxy("none", 404)) {
      assertThatThrownBy(() ->
              canFindProject(
                  server,
                  ClientSettings.DEFAULT.withProxy("http://" + proxy.authority()),
                  Map.of()))
          .hasMessageContaining("the proxy refused the HTTPS tunnel");
    }
  }

  @Test
  void rejectsRedirectToHttpUnlessHostIsTrusted() {
    try (FakeIndex httpServer = new FakeIndex().add("foo", "foo-1.tar.gz", CONTENT)) {
      ClientSettings settings = ClientSettings.DEFAULT.withCert(tls.certificateFile());
      String location = httpServer.url("/simple/foo/").toString();

      server.redirectOnce("/simple/foo/", location);
      assertThatThrownBy(() -> canFindProject(server, settings, Map.of()))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("redirects from https to insecure http");
      assertThat(httpServer.requests()).isEmpty();

      server.redirectOnce("/simple/foo/", location);
      assertThat(
              canFindProject(server, settings.withTrustedHosts(httpServer.authority()), Map.of()))
          .isTrue();
    }
  }
}
