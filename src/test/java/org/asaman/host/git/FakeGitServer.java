package org.asaman.host.git;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.asaman.testing.CodeHostBlocker;

/// Serves a folder of repositories through `git http-backend` on loopback.
public final class FakeGitServer implements AutoCloseable {
  private final Path root;
  private final HttpServer server;
  public final List<String> requests = new CopyOnWriteArrayList<>();
  public final Map<String, String> redirects = new ConcurrentHashMap<>();

  /// Former names, for which only the web page redirects, as on GitHub and GitLab.
  public final Map<String, String> pageRedirects = new ConcurrentHashMap<>();

  /// The HTTP status to respond with. 200 serves requests normally, and 0 makes them hang.
  public volatile int status = 200;

  /// Overrides [#status] for the requests whose path starts with a key.
  final Map<String, Integer> statusByPathPrefix = new ConcurrentHashMap<>();

  /// The pause between the headers and the body of the next response to a `POST` request.
  volatile Duration nextPostDelay = Duration.ZERO;

  public volatile boolean supportsFilters = true;
  public volatile boolean supportsProtocolV2 = true;

  /// If true, requests with an `Authorization` header get HTTP 403.
  public volatile boolean forbidsCredentials;

  /// The last `Authorization` header received for each request path.
  public final Map<String, String> authorizationByPath = new ConcurrentHashMap<>();

  /// The `Cookie` headers of all requests.
  final List<String> cookies = new CopyOnWriteArrayList<>();

  /// Repositories that respond with 401 to anonymous git requests, and with 404 for their web page.
  public final Set<String> privateRepositories = ConcurrentHashMap.newKeySet();

  /// The number of upcoming anonymous git requests to reject with [#throttleStatus].
  public final AtomicInteger requestsToThrottle = new AtomicInteger();

  /// If true, the server behaves more like GitHub: it answers REST API calls, and it rate-limits
  /// web pages as well as git requests.
  public volatile boolean servesApiAndThrottlesPages;

  /// The HTTP status with which the server rejects rate-limited requests. Two values are special:
  /// 200 sends a git protocol error in the body, and 0 closes the connection.
  public volatile int throttleStatus = 429;

  /// The number of upcoming requests for a web page to reject with [#throttleStatus].
  public final AtomicInteger pagesToThrottle = new AtomicInteger();

  public volatile String retryAfter = "0";

  public FakeGitServer(Path root) throws IOException {
    this(root, HttpServer.create());
  }

  private FakeGitServer(Path root, HttpServer server) throws IOException {
    this.root = root;
    this.server = server;
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handleRequest);
    server.start();
  }

  static FakeGitServer withTls(Path root, SSLContext sslContext) throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(sslContext));
    return new FakeGitServer(root, server);
  }

  String hostAndPort() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  String url() {
    return (server instanceof HttpsServer ? "https://" : "http://") + hostAndPort() + "/";
  }

  /// Returns an environment in which git sends GitHub requests to this server and cannot reach any
  /// other host.
  public Map<String, String> createEnvironment(String extraConfig) throws IOException {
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
                    .formatted(url(), root.resolve("nowhere"))
                + (servesApiAndThrottlesPages
                    ? "[url \"" + url() + "api/\"]\ninsteadOf = https://api.github.com/\n"
                    : "")
                + extraConfig);
    return CodeHostBlocker.block(
        Map.of(
            "PATH",
            System.getenv("PATH"),
            "GIT_CONFIG_NOSYSTEM",
            "1",
            "GIT_CONFIG_GLOBAL",
            config.toString()));
  }

  private void handleRequest(HttpExchange exchange) throws IOException {
    URI url = exchange.getRequestURI();
    requests.add(url.getPath());
    cookies.addAll(exchange.getRequestHeaders().getOrDefault("Cookie", List.of()));
    int responseStatus =
        statusByPathPrefix.entrySet().stream()
            .filter(entry -> url.getPath().startsWith(entry.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(status);
    if (responseStatus == 0) {
      return;
    }
    try (exchange) {
      String repository = url.getPath().replaceFirst("/(info/refs|git-upload-pack|tags|)$", "");
      String authorization = exchange.getRequestHeaders().getFirst("Authorization");
      boolean isPublic =
          !privateRepositories.contains(repository) && Files.exists(root.resolve("." + repository));
      boolean isWebPage = url.getPath().matches(".*/(tags)?");
      String redirectTarget =
          redirects.getOrDefault(repository, isWebPage ? pageRedirects.get(repository) : null);
      if (authorization != null) {
        authorizationByPath.put(url.getPath(), authorization);
      }
      if (repository.startsWith("/api/")) {
        handleApiRequest(exchange, repository);
      } else if ((!isWebPage || servesApiAndThrottlesPages)
          && authorization == null
          && requestsToThrottle.getAndDecrement() > 0) {
        sendThrottleResponse(exchange);
      } else if (isWebPage && pagesToThrottle.getAndDecrement() > 0) {
        sendThrottleResponse(exchange);
      } else if (redirectTarget != null) {
        exchange
            .getResponseHeaders()
            .add("Location", redirectTarget + url.toString().substring(repository.length()));
        exchange.sendResponseHeaders(301, -1);
      } else if (forbidsCredentials && authorization != null) {
        exchange.sendResponseHeaders(403, -1);
      } else if (responseStatus != 200) {
        exchange.sendResponseHeaders(responseStatus, -1);
      } else if (isWebPage) {
        send(exchange, isPublic ? 200 : 404, "text/html", "<html>\n\t<p>tags</p>\n</html>\n");
      } else if (authorization == null && privateRepositories.contains(repository)) {
        exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"git\"");
        exchange.sendResponseHeaders(401, -1);
      } else {
        runHttpBackend(exchange, url);
      }
    }
  }

  private void handleApiRequest(HttpExchange exchange, String path) throws IOException {
    Map<String, String> renames = new HashMap<>(redirects);
    renames.putAll(pageRedirects);
    List<String> repositoriesById = renames.values().stream().sorted().toList();
    String pathSuffix = path.replaceFirst("/api/\\w+", "");
    String repository =
        path.startsWith("/api/repos/")
            ? pathSuffix
            : repositoriesById.get(Integer.parseInt(pathSuffix.substring(1)));
    if (renames.containsKey(repository)) {
      exchange
          .getResponseHeaders()
          .add(
              "Location",
              url() + "api/repositories/" + repositoriesById.indexOf(renames.get(repository)));
      send(exchange, 301, "application/json", "{}");
    } else {
      send(
          exchange,
          Files.exists(root.resolve("." + repository)) ? 200 : 404,
          "application/json",
          "{\"private\": %s, \"full_name\": \"%s\"}"
              .formatted(privateRepositories.contains(repository), repository.substring(1)));
    }
  }

  private void sendThrottleResponse(HttpExchange exchange) throws IOException {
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

  private static void send(HttpExchange exchange, int status, String contentType, String body)
      throws IOException {
    exchange.getResponseHeaders().add("Content-Type", contentType);
    exchange.sendResponseHeaders(status, body.length());
    exchange.getResponseBody().write(body.getBytes(ISO_8859_1));
  }

  private void runHttpBackend(HttpExchange exchange, URI url) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "git", "-c", "uploadpack.allowFilter=" + supportsFilters, "http-backend");
    Map<String, String> environment = builder.environment();
    environment.putAll(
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
            environment.put(
                variable, Objects.toString(exchange.getRequestHeaders().getFirst(header), "")));
    if (!supportsProtocolV2) {
      environment.remove("GIT_PROTOCOL");
    }
    Process git = builder.start();
    try (OutputStream input = git.getOutputStream()) {
      exchange.getRequestBody().transferTo(input);
    }
    String[] headersAndBody =
        new String(git.getInputStream().readAllBytes(), ISO_8859_1).split("\r\n\r\n", 2);
    headersAndBody[0]
        .lines()
        .map(line -> line.split(": ", 2))
        .forEach(header -> exchange.getResponseHeaders().add(header[0], header[1]));
    exchange.getResponseHeaders().add("Connection", "close");
    exchange.sendResponseHeaders(headersAndBody[0].contains("Status: 404") ? 404 : 200, 0);
    exchange.getResponseBody().flush();
    if (exchange.getRequestMethod().equals("POST")) {
      try {
        Thread.sleep(nextPostDelay);
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      nextPostDelay = Duration.ZERO;
    }
    exchange.getResponseBody().write(headersAndBody[1].getBytes(ISO_8859_1));
  }

  /// Commits files to a repository, creating it if necessary, and returns the commit id.
  public String commit(String repository, Map<String, String> files) throws Exception {
    Path folder = Files.createDirectories(root.resolve(repository));
    if (!Files.exists(folder.resolve(".git"))) {
      git(repository, "init", "-q", "--template=", "-b", "main");
    }
    for (var file : files.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
    }
    git(repository, "add", "--ignore-removal", ".");
    git(repository, "commit", "--allow-empty", "-qm", repository);
    return new GitRunner(folder, Map.of("PATH", System.getenv("PATH")), Duration.ofMinutes(1), 100)
        .run("rev-parse", "HEAD");
  }

  public void git(String repository, String... arguments) throws Exception {
    GitTestCommands.git(root.resolve(repository), arguments);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
