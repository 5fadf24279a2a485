package org.asaman.host.index.http;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.NoopHostnameVerifier;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.client5.http.ssl.TrustAllStrategy;
import org.apache.hc.core5.ssl.SSLContextBuilder;
import org.apache.hc.core5.ssl.TrustStrategy;

/// Creates HttpClient's TLS strategies. Each presents the user's client certificate, if any.
final class TlsStrategies {
  private TlsStrategies() {}

  /// Returns a strategy that verifies a server's certificate and host name. The JDK checks the host
  /// name, so HttpClient's own verifier is off.
  static TlsSocketStrategy verifying(List<Certificate> caCertificates, Optional<Path> clientCert) {
    TrustStrategy isExempt =
        (_, _) -> {
          if (caCertificates.isEmpty()) {
            throw new NoCertificatesException();
          }
          return false;
        };
    return new DefaultClientTlsStrategy(
        createContext(caCertificates, isExempt, clientCert),
        HostnameVerificationPolicy.BUILTIN,
        NoopHostnameVerifier.INSTANCE);
  }

  /// Returns a strategy that accepts any certificate and host name, as pip's `--trusted-host` does.
  static TlsSocketStrategy insecure(Optional<Path> clientCert) {
    return new DefaultClientTlsStrategy(
        createContext(List.of(), TrustAllStrategy.INSTANCE, clientCert),
        HostnameVerificationPolicy.CLIENT,
        NoopHostnameVerifier.INSTANCE);
  }

  private static SSLContext createContext(
      List<Certificate> caCertificates, TrustStrategy isExempt, Optional<Path> clientCert) {
    try {
      SSLContextBuilder builder =
          SSLContextBuilder.create()
              .loadTrustMaterial(PemCertificates.toTrustStore(caCertificates), isExempt);
      if (clientCert.isPresent()) {
        builder.loadKeyMaterial(PemCertificates.loadKeyStore(clientCert.get()), new char[0]);
      }
      return builder.build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  static final class NoCertificatesException extends CertificateException {
    NoCertificatesException() {
      super("no CA certificates were found on this machine");
    }
  }
}
