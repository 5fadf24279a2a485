package org.asaman.host.index.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.FileSystemStyle;
import org.asaman.testing.SelfSignedCertificate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests which CA certificates are trusted, on systems with and without their own CA bundle.
class CaCertificatesTest {
  private static String firstPem;
  private static String secondPem;

  @BeforeAll
  static void createCertificates(@TempDir Path folder) throws Exception {
    firstPem = Files.readString(SelfSignedCertificate.create(folder).certificateFile());
    Files.delete(folder.resolve("identity.p12"));
    secondPem = Files.readString(SelfSignedCertificate.create(folder).certificateFile());
  }

  private static X509Certificate parseCertificate(String pem) throws Exception {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(pem.replaceFirst("#.*\n", "").getBytes()));
  }

  private static List<Certificate> acceptedIssuers(
      CaCertificates caCertificates, Map<String, String> environment, Path folder) {
    return caCertificates.load(environment, folder.getFileSystem());
  }

  @ParameterizedTest
  @EnumSource
  void choosesCaBundleFromPipConfigThenEnvironmentThenSystem(FileSystemStyle style)
      throws Exception {
    Path folder = style.createInMemoryFolder();
    Path systemBundle = folder.getRoot().resolve("etc/ssl/cert.pem");
    Files.createDirectories(systemBundle.getParent());
    Files.writeString(systemBundle, secondPem);
    Path environmentBundle = Files.writeString(folder.resolve("named.pem"), firstPem);
    Map<String, String> environment = Map.of("REQUESTS_CA_BUNDLE", environmentBundle.toString());
    CaCertificates pipCertificates =
        new CaCertificates(Optional.of(systemBundle), Optional.empty());

    assertThat(acceptedIssuers(pipCertificates, environment, folder))
        .containsExactly(parseCertificate(secondPem));
    assertThat(acceptedIssuers(CaCertificates.DEFAULT, environment, folder))
        .containsExactly(parseCertificate(firstPem));
    assertThat(acceptedIssuers(CaCertificates.DEFAULT, Map.of(), folder))
        .isEqualTo(
            style == FileSystemStyle.WINDOWS ? List.of() : List.of(parseCertificate(secondPem)));
  }

  @Test
  void combinesWindowsTrustStoreWithPipBundle() throws Exception {
    Path folder = FileSystemStyle.WINDOWS.createInMemoryFolder();
    Path pipBundle = Files.writeString(folder.resolve("cacert.pem"), secondPem);
    CaCertificates caCertificates = new CaCertificates(Optional.empty(), Optional.of(pipBundle));

    assertThat(acceptedIssuers(caCertificates, Map.of(), folder))
        .containsExactly(parseCertificate(secondPem));
    List<Certificate> systemStore = List.of(parseCertificate(firstPem));
    assertThat(caCertificates.load(Map.of(), folder.getFileSystem(), () -> systemStore))
        .containsExactlyInAnyOrder(parseCertificate(firstPem), parseCertificate(secondPem));
    assertThat(
            caCertificates.load(
                Map.of("SSL_CERT_FILE", pipBundle.toString()),
                folder.getFileSystem(),
                () -> systemStore))
        .containsExactly(parseCertificate(secondPem));
  }

  @Test
  void rejectsServersWhenNoCaCertificatesExist(@TempDir Path folder) throws Exception {
    Path emptyFolder = FileSystemStyle.LINUX.createInMemoryFolder();
    TlsSocketStrategy tls =
        TlsStrategies.verifying(
            CaCertificates.DEFAULT.load(Map.of(), emptyFolder.getFileSystem()), Optional.empty());

    try (FakeIndex server =
            new FakeIndex(SelfSignedCertificate.create(folder).sslContext(), false);
        Socket socket = new Socket("127.0.0.1", server.url("/").getPort())) {
      assertThatThrownBy(() ->
              tls.upgrade(socket, "127.0.0.1", socket.getPort(), null, HttpClientContext.create()))
          .cause()
          .isInstanceOf(TlsStrategies.NoCertificatesException.class)
          .hasMessage("no CA certificates were found on this machine");
    }
  }
}
