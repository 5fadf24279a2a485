package org.asaman.engine.index.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  private static List<X509Certificate> acceptedIssuers(
      CaCertificates caCertificates, Map<String, String> environment, Path folder) {
    return List.of(
        caCertificates
            .createTrustManager(environment, folder.getFileSystem())
            .getAcceptedIssuers());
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
    assertThat(
            caCertificates
                .createTrustManager(Map.of(), folder.getFileSystem(), () -> systemStore)
                .getAcceptedIssuers())
        .containsExactlyInAnyOrder(parseCertificate(firstPem), parseCertificate(secondPem));
    assertThat(
            caCertificates
                .createTrustManager(
                    Map.of("SSL_CERT_FILE", pipBundle.toString()),
                    folder.getFileSystem(),
                    () -> systemStore)
                .getAcceptedIssuers())
        .containsExactly(parseCertificate(secondPem));
  }

  @Test
  void rejectsServersWhenNoCaCertificatesExist() throws Exception {
    Path emptyFolder = FileSystemStyle.LINUX.createInMemoryFolder();
    ServerCertificateVerifier verifier =
        new ServerCertificateVerifier(
            Optional.of(
                CaCertificates.DEFAULT.createTrustManager(Map.of(), emptyFolder.getFileSystem())));
    X509Certificate[] chain = {parseCertificate(firstPem)};

    assertThatThrownBy(() ->
            verifier.checkServerTrusted(
                chain,
                "RSA",
                javax.net.ssl.SSLContext.getDefault().createSSLEngine("127.0.0.1", 443)))
        .hasMessage("no CA certificates were found on this machine");
  }
}
