package org.asaman.engine.index;

import org.asaman.engine.index.http.HttpResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.Map;

/// Reads the page of a project as an index sends it.
public final class PageFuzz {
  private PageFuzz() {}

  public static void read(String type, byte[] data) throws IOException {
    Map<String, String> headers = Map.of("Content-Type", type);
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
