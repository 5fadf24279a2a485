package org.asaman.engine.execution.remote;

import java.net.URI;
import java.net.URISyntaxException;

/// The URL of a Remote Execution API server: `grpc[s]://HOST:PORT[/INSTANCE]`.
///
/// @param tls true for `grpcs`, which encrypts the connection and verifies the server's certificate
public record RemoteServerUrl(boolean tls, String host, int port, String instance) {
  private static final String FORMAT_HINT =
      "write grpc://HOST:PORT or grpcs://HOST:PORT[/INSTANCE]";

  /// Parses a server URL.
  ///
  /// @throws IllegalArgumentException if the URL is invalid, with a short reason as its message
  public static RemoteServerUrl parse(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException("is not an address: " + FORMAT_HINT);
    }
    String scheme = String.valueOf(uri.getScheme());
    if (!scheme.equals("grpc") && !scheme.equals("grpcs")) {
      throw new IllegalArgumentException("is not the address of such a server: " + FORMAT_HINT);
    }
    if (uri.getRawUserInfo() != null) {
      throw new IllegalArgumentException("holds credentials: give them as a header");
    }
    if (uri.getHost() == null || uri.getPort() < 1 || uri.getPort() > 65_535) {
      throw new IllegalArgumentException("has no host and port: " + FORMAT_HINT);
    }
    if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
      throw new IllegalArgumentException("has more than an instance: " + FORMAT_HINT);
    }
    String instance = uri.getPath().replaceAll("^/|/$", "");
    return new RemoteServerUrl(scheme.equals("grpcs"), uri.getHost(), uri.getPort(), instance);
  }

  @Override
  public String toString() {
    String server = (tls ? "grpcs://" : "grpc://") + host + ":" + port;
    return instance.isEmpty() ? server : server + "/" + instance;
  }
}
