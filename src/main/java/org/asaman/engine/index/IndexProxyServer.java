package org.asaman.engine.index;

import org.asaman.engine.index.http.Urls;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Offers the wheels of a [IndexClient] as one index on the loopback address, so that a resolver
/// follows our pins and logins.
public record IndexProxyServer(IndexClient index, CacheStore store) {
  public LoopbackServer start() {
    return new LoopbackServer("uv", (path, exchange) -> answer(path.split("/"), exchange));
  }

  /// @param path the project, and for a wheel its number and name
  private void answer(String[] path, HttpExchange exchange) throws IOException {
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(
          200, -1); // offers no ranges, so the whole wheel is fetched and checked
      return;
    }
    Optional<IndexProjectListing> project = index.project(ProjectName.of(path[0]));
    if (project.isEmpty()) {
      exchange.sendResponseHeaders(404, -1);
      return;
    }
    List<DistributionFile> files = project.get().files();
    if (path.length == 1) {
      byte[] page = page(files);
      exchange.getResponseHeaders().set("Content-Type", "application/vnd.pypi.simple.v1+json");
      exchange.sendResponseHeaders(200, page.length);
      exchange.getResponseBody().write(page);
      return;
    }
    Digest content = index.download(files.get(Integer.parseInt(path[1])), List.of(), store);
    LoopbackServer.send(store.verifiedPath(content), exchange);
  }

  private static byte[] page(List<DistributionFile> files) {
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
      file.requiresPython().ifPresent(range -> entry.put("requires-python", range));
      file.uploadTime().ifPresent(time -> entry.put("upload-time", time.toString()));
    }
    return JsonMapper.shared().writeValueAsBytes(page);
  }
}
