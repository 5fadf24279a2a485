package org.asaman.engine.index.http;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// A trust manager that verifies a server's certificate and host name, except for hosts that the
/// user has exempted, as with pip's `--trusted-host`.
public final class ServerCertificateVerifier extends X509ExtendedTrustManager {
  private final Optional<X509ExtendedTrustManager> delegate;

  /// @param delegate the trust manager that checks certificates; empty to accept any certificate,
  ///   as for `--trusted-host`
  ServerCertificateVerifier(Optional<X509ExtendedTrustManager> delegate) {
    this.delegate = delegate;
  }

  /// Creates a TLS context that presents the configured client certificate, if any.
  ///
  /// @param serverTrustManager verifies server certificates. If empty, any certificate is accepted,
  ///   as with `--trusted-host`
  static SSLContext createSslContext(
      HttpConnectionSettings settings, Optional<X509ExtendedTrustManager> serverTrustManager) {
    KeyManager[] keyManagers =
        settings
            .clientCert()
            .map(PemCertificates::loadKeyManagers)
            .orElseGet(() -> new KeyManager[0]);
    TrustManager trustManager = new ServerCertificateVerifier(serverTrustManager);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keyManagers, new TrustManager[] {trustManager}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  public static boolean isTrustedHost(List<String> trustedHosts, String host, int port) {
    return trustedHosts.stream()
        .anyMatch(
            entry -> entry.equalsIgnoreCase(host) || entry.equalsIgnoreCase(host + ":" + port));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (needsVerification()) {
      delegate.orElseThrow().checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {

    if (needsVerification()) {
      delegate.orElseThrow().checkServerTrusted(chain, authType, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    delegate.orElseThrow().checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    delegate.orElseThrow().checkClientTrusted(chain, authType, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    delegate.orElseThrow().checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    delegate.orElseThrow().checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate
        .map(X509ExtendedTrustManager::getAcceptedIssuers)
        .orElse(new X509Certificate[0]);
  }

  private boolean needsVerification() throws CertificateException {
    if (delegate.isPresent() && getAcceptedIssuers().length == 0) {
      throw new NoCertificatesException();
    }
    return delegate.isPresent();
  }

  static final class NoCertificatesException extends CertificateException {
    NoCertificatesException() {
      super("no CA certificates were found on this machine");
    }
  }
}
