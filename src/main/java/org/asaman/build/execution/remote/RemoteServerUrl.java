package org.asaman.build.execution.remote;

import java.net.URI;
import java.net.URISyntaxException;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// The URL of a Remote Execution API server: `grpc[s]://HOST:PORT[/INSTANCE]`.
///
/// @param tls true for `grpcs`, which encrypts the connection and verifies the server's certificate
public record RemoteServerUrl(boolean tls, String host, int port, String instance) {
  private static final Hint FORMAT_HINT =
      Hint.of("use the form `grpc://HOST:PORT` or `grpcs://HOST:PORT[/INSTANCE]`");

  /// Parses a server URL.
  ///
  /// @throws AsamanException if the URL is invalid. The error omits the URL, which may contain
  ///   credentials
  public static RemoteServerUrl parse(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException _) {
      throw invalidUrl("the URL has a syntax error", FORMAT_HINT);
    }
    String scheme = String.valueOf(uri.getScheme());
    if (!scheme.equals("grpc") && !scheme.equals("grpcs")) {
      throw invalidUrl("the scheme is not `grpc` or `grpcs`", FORMAT_HINT);
    }
    if (uri.getRawUserInfo() != null) {
      throw invalidUrl(
          "the URL contains credentials",
          Hint.of("pass the credentials with `--remote-header` instead"));
    }
    if (uri.getHost() == null || uri.getPort() < 1 || uri.getPort() > 65_535) {
      throw invalidUrl("the host or port is missing or invalid", FORMAT_HINT);
    }
    if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
      throw invalidUrl("the URL has a query (`?`) or a fragment (`#`)", FORMAT_HINT);
    }
    String instance = uri.getPath().replaceAll("^/|/$", "");
    return new RemoteServerUrl(scheme.equals("grpcs"), uri.getHost(), uri.getPort(), instance);
  }

  private static AsamanException invalidUrl(String cause, Hint hint) {
    return AsamanException.usage(
        Message.of("invalid URL for the remote build server or cache", hint)
            .withCause(cause)
            .withDetail(
                "the URL (`--remote` or `--remote-cache`) is hidden, as it may hold a secret"));
  }

  @Override
  public String toString() {
    String server = (tls ? "grpcs://" : "grpc://") + host + ":" + port;
    return instance.isEmpty() ? server : server + "/" + instance;
  }
}
