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

/// Checks every server's certificate and name, but for the hosts (`host` or `host:port`) that the
/// user trusts without.
public final class TrustedHosts extends X509ExtendedTrustManager {
  private final Optional<X509ExtendedTrustManager> checker;

  /// @param checker empty for the hosts that the user trusts
  TrustedHosts(Optional<X509ExtendedTrustManager> checker) {
    this.checker = checker;
  }

  /// How servers are checked, and what this client shows to them.
  static SSLContext sslContext(
      ConnectionSettings configuration, Optional<X509ExtendedTrustManager> checker) {
    KeyManager[] identity =
        configuration.clientCert().map(PemCertificates::identity).orElseGet(() -> new KeyManager[0]);
    TrustManager trust = new TrustedHosts(checker);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  public static boolean contains(List<String> trusted, String host, int port) {
    return trusted.stream()
        .anyMatch(each -> each.equalsIgnoreCase(host) || each.equalsIgnoreCase(host + ":" + port));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (needsCheck()) {
      checker.orElseThrow().checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {

    if (needsCheck()) {
      checker.orElseThrow().checkServerTrusted(chain, authType, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    checker.orElseThrow().checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checker.orElseThrow().checkClientTrusted(chain, authType, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checker.orElseThrow().checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    checker.orElseThrow().checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return checker.map(X509ExtendedTrustManager::getAcceptedIssuers).orElse(new X509Certificate[0]);
  }

  private boolean needsCheck() throws CertificateException {
    if (checker.isPresent() && getAcceptedIssuers().length == 0) {
      throw new CertificateException("there are no certificates to check servers against");
    }
    return checker.isPresent();
  }
}
