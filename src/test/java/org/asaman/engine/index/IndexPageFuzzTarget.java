package org.asaman.engine.index;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.asaman.engine.index.http.HttpResponse;

/// Lets fuzz tests parse arbitrary bytes as an index page with the package-private
/// [SimpleApiReader].
public final class IndexPageFuzzTarget {
  private IndexPageFuzzTarget() {}

  public static void parse(String contentType, byte[] data) throws IOException {
    Map<String, String> headers = Map.of("Content-Type", contentType);
    var _ =
        new SimpleApiReader(ReleaseFilter.ALL, Map.of())
            .read(
                new HttpResponse(
                    URI.create("https://index.example/simple/tool/"),
                    200,
                    headers,
                    new ByteArrayInputStream(data)));
  }
}
