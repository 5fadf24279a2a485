package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;

/// Serves a folder of repositories through `git http-backend` on loopback.
public final class GitHost implements AutoCloseable {
  private final Path root;
  private final HttpServer server;
  public final List<String> requests = new CopyOnWriteArrayList<>();
  public final Map<String, String> renamed = new ConcurrentHashMap<>();

  /// Another status replaces every answer; with 0 there is no answer.
  public volatile int status = 200;

  public volatile boolean filters = true;
  public volatile boolean protocol2 = true;

  /// Whether a request with a login gets status 403.
  public volatile boolean barsLogins;

  /// The `Authorization` of each request that had one, by its path.
  public final Map<String, String> logins = new ConcurrentHashMap<>();

  /// Repositories that answer 401 without a login, and have no page.
  public final Set<String> hidden = ConcurrentHashMap.newKeySet();

  /// How many more git requests without a login are turned down.
  public final AtomicInteger throttled = new AtomicInteger();

  /// Whether it stands for the API too, and throttles every page.
  public volatile boolean apiOnly;

  /// A status, 200 for an error packet, or 0 to hang up.
  public volatile int throttleStatus = 429;

  public volatile String retryAfter = "0";

  public GitHost(Path root) throws IOException {
    this(root, HttpServer.create());
  }

  private GitHost(Path root, HttpServer server) throws IOException {
    this.root = root;
    this.server = server;
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  static GitHost secure(Path root, SSLContext identity) throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(identity));
    return new GitHost(root, server);
  }

  String name() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  String address() {
    return (server instanceof HttpsServer ? "https://" : "http://") + name() + "/";
  }

  /// With this, git takes the server for github.com, and reaches no other host.
  public Map<String, String> environment(String more) throws IOException {
    Path config =
        Files.writeString(
            root.resolve("gitconfig"),
"""
[url "%s"]
insteadOf = https://github.com/
[url "%s/"]
insteadOf = https://
insteadOf = http://
insteadOf = git
insteadOf = ssh://
"""
                    .formatted(address(), root.resolve("nowhere"))
                + (apiOnly
                    ? "[url \"" + address() + "api/\"]\ninsteadOf = https://api.github.com/\n"
                    : "")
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
      String repository = url.getPath().replaceFirst("/(info/refs|git-upload-pack|tags)$", "");
      String login = exchange.getRequestHeaders().getFirst("Authorization");
      boolean isPublic =
          !hidden.contains(repository) && Files.exists(root.resolve("." + repository));
      boolean page = url.getPath().endsWith("/tags");
      String moved = renamed.get(repository);
      if (login != null) {
        logins.put(url.getPath(), login);
      }
      if (repository.startsWith("/api/")) {
        api(exchange, repository);
      } else if ((!page || apiOnly) && login == null && throttled.getAndDecrement() > 0) {
        throttle(exchange);
      } else if (moved != null) {
        exchange
            .getResponseHeaders()
            .add("Location", moved + url.toString().substring(repository.length()));
        exchange.sendResponseHeaders(301, -1);
      } else if (barsLogins && login != null) {
        exchange.sendResponseHeaders(403, -1);
      } else if (status != 200) {
        exchange.sendResponseHeaders(status, -1);
      } else if (page) {
        send(exchange, isPublic ? 200 : 404, "text/html", "<html>\n\t<p>tags</p>\n</html>\n");
      } else if (login == null && hidden.contains(repository)) {
        exchange.sendResponseHeaders(401, -1);
      } else {
        backend(exchange, url);
      }
    }
  }

  private void api(HttpExchange exchange, String path) throws IOException {
    List<String> ids = renamed.values().stream().sorted().toList();
    String rest = path.replaceFirst("/api/\\w+", "");
    String name =
        path.startsWith("/api/repos/") ? rest : ids.get(Integer.parseInt(rest.substring(1)));
    if (renamed.containsKey(name)) {
      exchange
          .getResponseHeaders()
          .add("Location", address() + "api/repositories/" + ids.indexOf(renamed.get(name)));
      send(exchange, 301, "application/json", "{}");
    } else {
      send(
          exchange,
          Files.exists(root.resolve("." + name)) ? 200 : 404,
          "application/json",
          "{\"private\": " + hidden.contains(name) + "}");
    }
  }

  private void throttle(HttpExchange exchange) throws IOException {
    if (throttleStatus == 0) {
      return;
    }
    String packet = "ERR GitHub is temporarily limiting some unauthenticated downloads\n";
    exchange.getResponseHeaders().add("Retry-After", retryAfter);
    send(
        exchange,
        throttleStatus,
        "application/x-git-upload-pack-advertisement",
        "%04x%s".formatted(packet.length() + 4, packet));
  }

  private static void send(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    exchange.getResponseHeaders().add("Content-Type", type);
    exchange.sendResponseHeaders(status, text.length());
    exchange.getResponseBody().write(text.getBytes(ISO_8859_1));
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
    if (!protocol2) {
      variables.remove("GIT_PROTOCOL");
    }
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
    return new GitRunner(folder, Map.of("PATH", System.getenv("PATH")), Duration.ofMinutes(1), 100)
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
