package org.asaman.engine.index;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Offers the wheels of a [PackageIndex] as one index on the loopback address, so that a resolver
/// follows our pins and logins. A random path keeps other users of the machine out.
public final class IndexRelay implements AutoCloseable {
  private final PackageIndex index;
  private final Store store;
  private final String secret = "/" + UUID.randomUUID() + "/";
  private final AtomicReference<Optional<RuntimeException>> fault =
      new AtomicReference<>(Optional.empty());
  private final HttpServer server;

  public IndexRelay(PackageIndex index, Store store) {
    this.index = index;
    this.store = store;
    try {
      this.server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new AsamanException(
          new Problem.BadTool(
              "uv",
              "needs a port on the loopback address (" + Wording.why(e) + ")",
              "allow local connections"),
          e);
    }
    server.createContext(
        secret,
        exchange -> {
          try (exchange) {
            handle(exchange);
          }
        });
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  public Index address() {
    return Index.of("http://127.0.0.1:" + server.getAddress().getPort() + secret);
  }

  /// The first error of the real indexes.
  public Optional<RuntimeException> fault() {
    return fault.get();
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(
          200, -1); // offers no ranges, so the whole wheel is fetched and checked
      return;
    }
    try {
      answer(path.substring(secret.length()).split("/"), exchange);
    } catch (AsamanException | SetupException e) {
      fault.updateAndGet(first -> first.or(() -> Optional.of(e)));
      exchange.sendResponseHeaders(424, -1);
    }
  }

  /// @param path the project, and for a wheel its number and name
  private void answer(String[] path, HttpExchange exchange) throws IOException {
    Optional<Project> project = index.project(ProjectName.of(path[0]));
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
    exchange.sendResponseHeaders(200, content.size());
    try (OutputStream out = exchange.getResponseBody()) {
      Files.copy(store.path(content), out);
    }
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

  @Override
  public void close() {
    server.stop(0);
  }
}
