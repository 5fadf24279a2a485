package org.asaman.host.index;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.http.Urls;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A proxy on localhost that presents all configured indexes to uv as a single index. This way
/// asaman, rather than uv, chooses the index and the credentials for each package.
public record IndexProxyServer(PackageIndexClient index, DiskCacheStore store) {
  public LoopbackServer start() {
    return new LoopbackServer("uv", (path, exchange) -> handleRequest(path.split("/"), exchange));
  }

  /// Serves a project page at `PROJECT/`, or a file at `PROJECT/N/FILENAME`, where `N` is the
  /// file's position on the page.
  private void handleRequest(String[] segments, HttpExchange exchange) throws IOException {
    if (exchange.getRequestMethod().equals("HEAD")) {
      // Send no Accept-Ranges header. uv then requests whole wheels, whose hashes can be verified.
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    Optional<IndexProjectPage> projectPage = index.findProject(ProjectName.of(segments[0]));
    if (projectPage.isEmpty()) {
      exchange.sendResponseHeaders(404, -1);
      return;
    }
    List<DistributionFile> files = projectPage.get().files();
    if (segments.length == 1) {
      byte[] page = renderPage(files);
      exchange.getResponseHeaders().set("Content-Type", "application/vnd.pypi.simple.v1+json");
      exchange.sendResponseHeaders(200, page.length);
      exchange.getResponseBody().write(page);
      return;
    }
    Digest digest = index.download(files.get(Integer.parseInt(segments[1])), List.of(), store);
    LoopbackServer.sendFile(store.verifiedPath(digest), exchange);
  }

  private static byte[] renderPage(List<DistributionFile> files) {
    ObjectNode page = JsonMapper.shared().createObjectNode();
    page.putObject("meta").put("api-version", "1.0");
    ArrayNode entries = page.putArray("files");
    for (DistributionFile file : files) {
      String url = entries.size() + "/" + Urls.encode(file.filename());
      ObjectNode entry =
          entries
              .addObject()
              .put("filename", file.filename())
              .put("url", url)
              .put("yanked", file.yanked().isPresent());
      ObjectNode hashes = entry.putObject("hashes");
      file.hashes().forEach(hash -> hashes.put(hash.algorithm(), hash.hex()));
      file.requiresPython().ifPresent(specifier -> entry.put("requires-python", specifier));
      file.uploadTime().ifPresent(time -> entry.put("upload-time", time.toString()));
    }
    return JsonMapper.shared().writeValueAsBytes(page);
  }
}
