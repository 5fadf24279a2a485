package org.asaman.engine.index;

import java.net.Socket;
import java.nio.file.FileSystems;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Checks every server's certificate and name, but for the hosts (`host` or `host:port`) that the
/// user trusts without.
final class TrustedHosts extends X509ExtendedTrustManager {
  private final List<String> trusted;
  private final X509ExtendedTrustManager checker;

  TrustedHosts(List<String> trusted, X509ExtendedTrustManager checker) {
    this.trusted = trusted;
    this.checker = checker;
  }

  /// How servers are checked, and what this client shows to them.
  static SSLContext sslContext(IndexConfiguration configuration, Map<String, String> environment) {
    KeyManager[] identity =
        configuration.clientCert().map(Certificates::identity).orElseGet(() -> new KeyManager[0]);
    TrustManager trust =
        new TrustedHosts(
            configuration.trustedHosts(),
            configuration.trust().checker(environment, FileSystems.getDefault()));
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  static boolean contains(List<String> trusted, String host, int port) {
    return trusted.stream()
        .anyMatch(each -> each.equalsIgnoreCase(host) || each.equalsIgnoreCase(host + ":" + port));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (needsCheck(engine.getPeerHost(), engine.getPeerPort())) {
      checker.checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    SSLSession session = ((SSLSocket) socket).getHandshakeSession();
    if (needsCheck(session.getPeerHost(), session.getPeerPort())) {
      checker.checkServerTrusted(chain, authType, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    checker.checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checker.checkClientTrusted(chain, authType, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checker.checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    checker.checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return checker.getAcceptedIssuers();
  }

  private boolean needsCheck(@Nullable String host, int port) throws CertificateException {
    if (host != null && contains(trusted, host, port)) {
      return false;
    }
    if (checker.getAcceptedIssuers().length == 0) {
      throw new CertificateException("there are no certificates to check servers against");
    }
    return true;
  }
}
