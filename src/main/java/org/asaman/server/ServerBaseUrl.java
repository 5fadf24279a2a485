package org.asaman.server;

import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.webserver.http.ServerRequest;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// The base URL through which a client reached this server, such as `https://pypi.example.com`.
///
/// The URL comes from request headers that the client can forge, so it must never appear in a
/// response to another client.
record ServerBaseUrl(String url) {
  static ServerBaseUrl of(ServerRequest request) {
    Headers headers = request.headers();
    boolean isHttps =
        request.isSecure()
            || headers.first(HeaderNames.X_FORWARDED_PROTO).equals(Optional.of("https"));
    String host =
        headers
            .first(HeaderNames.X_FORWARDED_HOST)
            .or(() -> headers.first(HeaderNames.HOST))
            .orElse("");
    return new ServerBaseUrl(
        (isHttps ? "https://" : "http://") + host.replaceAll("[^A-Za-z0-9.:\\[\\]-]", ""));
  }

  /// Returns the URL to pass to pip or uv as `--index-url`.
  String simpleIndexUrl() {
    return url + "/simple/";
  }

  /// Returns the URL of a project's status page in parentheses, for appending to a message.
  String formatProjectLinkSuffix(ProjectName project) {
    return " (" + url + "/project/" + project + ")";
  }
}
