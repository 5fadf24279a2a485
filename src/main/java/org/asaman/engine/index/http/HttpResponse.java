package org.asaman.engine.index.http;

import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/// An HTTP response whose body has not been read yet.
public record HttpResponse(URI url, int status, Map<String, String> headers, InputStream body) {
  public boolean isNotFound() {
    return status == 404 || status == 410;
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }
}
