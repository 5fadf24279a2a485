package org.asaman.build.buildenv.resolver;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;

/// A minimal package index on the loopback interface. It serves JSON with upload times under
/// `/dated/`, HTML without upload times under `/undated/`, and HTTP 403 under `/forbidden/`.
final class FakeWheelIndex implements AutoCloseable {
  private record HostedWheel(Path file, String uploadTime) {}

  private final HttpServer server;
  private final Map<String, Map<String, HostedWheel>> projects = new TreeMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  FakeWheelIndex() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  void add(Path wheel, String uploadTime) {
    String name = wheel.getFileName().toString();
    projects
        .computeIfAbsent(name.substring(0, name.indexOf('-')), _ -> new TreeMap<>())
        .put(name, new HostedWheel(wheel, uploadTime));
  }

  /// Returns the URL of one of this server's indexes.
  ///
  /// @param credentials `user:password@`, or an empty string
  /// @param index the index's name: `dated` lists upload times, `undated` omits them, and
  ///   `forbidden` always answers HTTP 403
  String url(String credentials, String index) {
    return "http://"
        + credentials
        + "127.0.0.1:"
        + server.getAddress().getPort()
        + "/"
        + index
        + "/";
  }

  /// Returns the requested paths, each followed by its `Authorization` header if it had one.
  List<String> requests() {
    return List.copyOf(requests);
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String authorization = exchange.getRequestHeaders().getFirst("Authorization");
      requests.add(path + (authorization == null ? "" : " " + authorization));
      String[] parts = path.split("/");
      Map<String, HostedWheel> wheels = parts.length > 2 ? projects.get(parts[2]) : null;
      if (parts[1].equals("forbidden")) {
        exchange.sendResponseHeaders(403, -1);
      } else if (!exchange.getRequestMethod().equals("GET") || wheels == null) {
        exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 404 : 405, -1);
      } else if (parts[1].equals("files")) {
        send(exchange, "application/octet-stream", Files.readAllBytes(wheels.get(parts[3]).file()));
      } else if (parts[1].equals("dated")) {
        send(exchange, "application/vnd.pypi.simple.v1+json", utf8(renderJson(parts[2], wheels)));
      } else if (parts[1].equals("undated")) {
        send(exchange, "text/html", utf8(renderHtml(parts[2], wheels)));
      } else {
        exchange.sendResponseHeaders(404, -1);
      }
    }
  }

  private static String renderJson(String project, Map<String, HostedWheel> wheels)
      throws IOException {
    StringBuilder files = new StringBuilder();
    for (var entry : wheels.entrySet()) {
      files
          .append(files.isEmpty() ? "" : ",")
          .append(
              """
              {"filename": "%s", "url": "/files/%s/%s", "hashes": {"sha256": "%s"}, "upload-time": "%s"}\
              """
                  .formatted(
                      entry.getKey(),
                      project,
                      entry.getKey(),
                      Digest.of(Files.readAllBytes(entry.getValue().file())).hash(),
                      entry.getValue().uploadTime()));
    }
    return """
    {"meta": {"api-version": "1.1"}, "name": "%s", "versions": [], "files": [%s]}\
    """
        .formatted(project, files);
  }

  private static String renderHtml(String project, Map<String, HostedWheel> wheels) {
    return wheels.keySet().stream()
        .map(name -> "<a href='/files/" + project + "/" + name + "'>" + name + "</a>")
        .collect(Collectors.joining("\n", "<html><body>", "</body></html>"));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void send(HttpExchange exchange, String contentType, byte[] body)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", contentType);
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
  }
}
