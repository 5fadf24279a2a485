package org.asaman.engine.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Serves a folder of repositories through `git http-backend` on loopback.
public final class GitHost implements AutoCloseable {
  private final Path root;
  private final HttpServer server;
  public final List<String> requests = new CopyOnWriteArrayList<>();
  public final Map<String, String> renamed = new ConcurrentHashMap<>();

  /// Another status replaces every answer; with 0 there is no answer.
  public volatile int status = 200;

  public volatile boolean filters = true;

  public GitHost(Path root) throws IOException {
    this.root = root;
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  /// With this, git takes the server for github.com, and reaches no other host.
  public Map<String, String> environment(String more) throws IOException {
    Path config =
        Files.writeString(
            root.resolve("gitconfig"),
"""
[url "http://127.0.0.1:%d/"]
insteadOf = https://github.com/
[url "%s/"]
insteadOf = https://
insteadOf = http://
insteadOf = git
insteadOf = ssh://
"""
                    .formatted(server.getAddress().getPort(), root.resolve("nowhere"))
                + more);
    return Map.of(
        "PATH",
        System.getenv("PATH"),
        "GIT_CONFIG_NOSYSTEM",
        "1",
        "GIT_CONFIG_GLOBAL",
        config.toString());
  }

  private void answer(HttpExchange exchange) throws IOException {
    URI url = exchange.getRequestURI();
    requests.add(url.getPath());
    if (status == 0) {
      return;
    }
    try (exchange) {
      String moved = renamed.get(url.getPath().replace("/info/refs", ""));
      if (moved != null) {
        exchange.getResponseHeaders().add("Location", moved + "/info/refs?" + url.getQuery());
        exchange.sendResponseHeaders(301, -1);
      } else if (status != 200) {
        exchange.sendResponseHeaders(status, -1);
      } else {
        backend(exchange, url);
      }
    }
  }

  private void backend(HttpExchange exchange, URI url) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("git", "-c", "uploadpack.allowFilter=" + filters, "http-backend");
    Map<String, String> variables = builder.environment();
    variables.putAll(
        Map.of(
            "GIT_PROJECT_ROOT",
            root.toString(),
            "GIT_HTTP_EXPORT_ALL",
            "1",
            "PATH_INFO",
            url.getPath(),
            "QUERY_STRING",
            Objects.toString(url.getQuery(), ""),
            "REQUEST_METHOD",
            exchange.getRequestMethod()));
    Map.of(
            "CONTENT_TYPE",
            "Content-Type",
            "GIT_PROTOCOL",
            "Git-Protocol",
            "HTTP_CONTENT_ENCODING",
            "Content-Encoding")
        .forEach((variable, header) ->
            variables.put(
                variable, Objects.toString(exchange.getRequestHeaders().getFirst(header), "")));
    Process git = builder.start();
    try (OutputStream input = git.getOutputStream()) {
      exchange.getRequestBody().transferTo(input);
    }
    String[] answer =
        new String(git.getInputStream().readAllBytes(), ISO_8859_1).split("\r\n\r\n", 2);
    answer[0]
        .lines()
        .map(line -> line.split(": ", 2))
        .forEach(header -> exchange.getResponseHeaders().add(header[0], header[1]));
    exchange.getResponseHeaders().add("Connection", "close");
    exchange.sendResponseHeaders(answer[0].contains("Status: 404") ? 404 : 200, 0);
    exchange.getResponseBody().write(answer[1].getBytes(ISO_8859_1));
  }

  /// Commits files to a repository, which is created if need be, and returns the commit.
  public String commit(String name, Map<String, String> files) throws Exception {
    Path folder = Files.createDirectories(root.resolve(name));
    if (!Files.exists(folder.resolve(".git"))) {
      git(name, "init", "-q", "--template=", "-b", "main");
    }
    for (var file : files.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    git(name, "add", "--ignore-removal", ".");
    git(name, "commit", "--allow-empty", "-qm", name);
    return new Git(folder, Map.of("PATH", System.getenv("PATH")), Duration.ofMinutes(1), 100)
        .text("rev-parse", "HEAD");
  }

  public void git(String name, String... arguments) throws Exception {
    Repositories.git(root.resolve(name), arguments);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
