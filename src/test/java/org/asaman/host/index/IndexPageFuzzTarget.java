package org.asaman.host.index;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.asaman.host.index.http.HttpResponse;

/// Lets fuzz tests in other packages feed arbitrary bytes to the package-private parser for index
/// pages.
public final class IndexPageFuzzTarget {
  private IndexPageFuzzTarget() {}

  public static void parse(String contentType, byte[] data) throws IOException {
    Map<String, String> headers = Map.of("Content-Type", contentType);
    var _ =
        new IndexPageReader(IndexPageVersionFilter.ALL, Map.of())
            .read(
                new HttpResponse(
                    URI.create("https://index.example/simple/tool/"),
                    200,
                    headers,
                    new ByteArrayInputStream(data)));
  }
}
