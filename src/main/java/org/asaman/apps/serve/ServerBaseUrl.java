package org.asaman.apps.serve;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import org.asaman.formats.requirements.ProjectName;

/// Where a client reaches this server, also through a proxy. Others may have made it up, so it is
/// only shown to this client.
record ServerBaseUrl(String url) {
  static ServerBaseUrl of(ServerRequest request) {
    boolean isHttps =
        request.isSecure()
            || request
                .headers()
                .first(HeaderNames.X_FORWARDED_PROTO)
                .filter("https"::equals)
                .isPresent();
    String host =
        request
            .headers()
            .first(HeaderNames.X_FORWARDED_HOST)
            .or(() -> request.headers().first(HeaderNames.HOST))
            .orElse("");
    return new ServerBaseUrl(
        (isHttps ? "https://" : "http://") + host.replaceAll("[^A-Za-z0-9.:\\[\\]-]", ""));
  }

  /// What installers are given.
  String simpleIndexUrl() {
    return url + "/simple/";
  }

  /// Where more is said of a project, to follow a reason.
  String formatProjectLinkSuffix(ProjectName project) {
    return " (" + url + "/project/" + project + ")";
  }
}
