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
import org.asaman.testing.PathStyle;
import org.asaman.testing.Tls;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Which authorities count, on systems that have some and on one that has none.
class CaCertificatesTest {
  private static String one;
  private static String two;

  @BeforeAll
  static void makeCertificates(@TempDir Path folder) throws Exception {
    one = Files.readString(Tls.create(folder).certificate());
    Files.delete(folder.resolve("identity.p12"));
    two = Files.readString(Tls.create(folder).certificate());
  }

  private static X509Certificate certificate(String pem) throws Exception {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(pem.replaceFirst("#.*\n", "").getBytes()));
  }

  private static List<X509Certificate> authorities(
      CaCertificates trust, Map<String, String> environment, Path folder) {
    return List.of(trust.checker(environment, folder.getFileSystem()).getAcceptedIssuers());
  }

  @ParameterizedTest
  @EnumSource
  void pipsComeBeforeTheEnvironmentsAndThoseBeforeTheSystems(PathStyle style) throws Exception {
    Path folder = style.newFolder();
    Path system = folder.getRoot().resolve("etc/ssl/cert.pem");
    Files.createDirectories(system.getParent());
    Files.writeString(system, two);
    Path named = Files.writeString(folder.resolve("named.pem"), one);
    Map<String, String> environment = Map.of("REQUESTS_CA_BUNDLE", named.toString());
    CaCertificates pips = new CaCertificates(Optional.of(system), Optional.empty());

    assertThat(authorities(pips, environment, folder)).containsExactly(certificate(two));
    assertThat(authorities(CaCertificates.USUAL, environment, folder))
        .containsExactly(certificate(one));
    assertThat(authorities(CaCertificates.USUAL, Map.of(), folder))
        .isEqualTo(style == PathStyle.WINDOWS ? List.of() : List.of(certificate(two)));
  }

  @Test
  void theStoreOfTheSystemCountsBesideWhatPipBringsAlong() throws Exception {
    Path folder = PathStyle.WINDOWS.newFolder();
    Path bundled = Files.writeString(folder.resolve("cacert.pem"), two);
    CaCertificates trust = new CaCertificates(Optional.empty(), Optional.of(bundled));

    assertThat(authorities(trust, Map.of(), folder)).containsExactly(certificate(two));
    List<Certificate> store = List.of(certificate(one));
    assertThat(trust.checker(Map.of(), folder.getFileSystem(), () -> store).getAcceptedIssuers())
        .containsExactlyInAnyOrder(certificate(one), certificate(two));
    assertThat(
            trust
                .checker(
                    Map.of("SSL_CERT_FILE", bundled.toString()),
                    folder.getFileSystem(),
                    () -> store)
                .getAcceptedIssuers())
        .containsExactly(certificate(two));
  }

  @Test
  void withoutAnyAuthorityEveryServerIsRefusedForThatReason() throws Exception {
    Path empty = PathStyle.LINUX.newFolder();
    TrustedHosts none =
        new TrustedHosts(
            Optional.of(CaCertificates.USUAL.checker(Map.of(), empty.getFileSystem())));
    X509Certificate[] chain = {certificate(one)};

    assertThatThrownBy(() ->
            none.checkServerTrusted(
                chain,
                "RSA",
                javax.net.ssl.SSLContext.getDefault().createSSLEngine("127.0.0.1", 443)))
        .hasMessage("there are no certificates to check servers against");
  }
}
