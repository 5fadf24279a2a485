package org.asaman.engine.index;

import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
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
  private final WebServer server;

  public IndexRelay(PackageIndex index, Store store) {
    this.index = index;
    this.store = store;
    this.server =
        WebServer.builder()
            .config(io.helidon.config.Config.empty())
            .host("127.0.0.1")
            .port(0)
            .shutdownHook(false)
            .shutdownGracePeriod(Duration.ZERO)
            .routing(routes -> routes.any(this::handle))
            .build()
            .start();
  }

  public Index address() {
    return Index.of("http://127.0.0.1:" + server.port() + secret);
  }

  /// The first error of the real indexes.
  public Optional<RuntimeException> fault() {
    return fault.get();
  }

  private void handle(ServerRequest request, ServerResponse response) throws IOException {
    String path = request.path().path();
    if (!path.startsWith(secret)) {
      response.status(404).send();
      return;
    }
    if (request.prologue().method().text().equals("HEAD")) {
      response.send(); // offers no ranges, so the whole wheel is fetched and checked
      return;
    }
    try {
      answer(path.substring(secret.length()).split("/"), response);
    } catch (AsamanException | SetupException e) {
      fault.updateAndGet(first -> first.or(() -> Optional.of(e)));
      response.status(424).send();
    }
  }

  /// @param path the project, and for a wheel its number and name
  private void answer(String[] path, ServerResponse response) throws IOException {
    Optional<Project> project = index.project(ProjectName.of(path[0]));
    if (project.isEmpty()) {
      response.status(404).send();
      return;
    }
    List<DistributionFile> files = project.get().files();
    if (path.length == 1) {
      response.header("Content-Type", "application/vnd.pypi.simple.v1+json").send(page(files));
      return;
    }
    Digest content = index.download(files.get(Integer.parseInt(path[1])), List.of(), store);
    try (OutputStream out = response.outputStream()) {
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
    server.stop();
  }
}
