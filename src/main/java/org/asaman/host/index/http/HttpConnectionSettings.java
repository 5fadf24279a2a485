package org.asaman.host.index.http;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The proxy, timeout and TLS settings of HTTP connections.
public interface HttpConnectionSettings {
  CaCertificates caCertificates();

  Optional<Path> clientCert();

  Optional<URI> proxy();

  /// Returns the hosts whose certificates are not verified, each as `host` or `host:port`.
  List<String> trustedHosts();

  Duration timeout();

  default boolean isTrustedHost(String host, int port) {
    return trustedHosts().stream()
        .anyMatch(
            entry -> entry.equalsIgnoreCase(host) || entry.equalsIgnoreCase(host + ":" + port));
  }
}
