package org.asaman.host.index.http;

import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An HTTP response whose body has not been read yet.
public record HttpResponse(URI url, int status, Map<String, String> headers, InputStream body) {
  public boolean isNotFound() {
    return status == 404 || status == 410;
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /// Returns the headers for a later conditional request, such as `If-None-Match`. Skips values
  /// that are longer than `maxLength` or are not printable ASCII.
  public Map<String, String> revalidationHeaders(int maxLength) {
    Map<String, String> requestHeaders = new TreeMap<>();
    Map.of("ETag", "If-None-Match", "Last-Modified", "If-Modified-Since")
        .forEach((responseHeader, requestHeader) ->
            header(responseHeader)
                .filter(value -> value.length() <= maxLength && value.matches("[ -~]+"))
                .ifPresent(value -> requestHeaders.put(requestHeader, value)));
    return requestHeaders;
  }
}
