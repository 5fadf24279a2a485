package org.asaman.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.SSLContext;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.settings.IndexUrl;

/// A package index for tests, served over HTTP or HTTPS on the loopback interface. It serves the
/// JSON and HTML formats of the simple repository API, records requests, and can inject faults.
///
/// Each fault affects one request for one path. Several faults for a path are applied in order.
public final class FakeIndex implements AutoCloseable {

  /// A failure that the index simulates for one request.
  public sealed interface Fault {
    /// The index responds with the given HTTP status and headers, and an empty body.
    record Status(int status, Map<String, String> headers) implements Fault {}

    /// The index closes the connection without sending a response.
    record Reset() implements Fault {}

    /// The index sends only the first `bytes` bytes of the body, although `Content-Length`
    /// announces more.
    record TruncatedBody(int bytes) implements Fault {}

    /// The index sends the first `bytes` bytes of an older version of the file. This simulates a
    /// file that is replaced before the client resumes the download.
    record ReplacedFile(byte[] oldContent, int bytes) implements Fault {}

    /// The index sends `content` instead of the file whose hash the project page lists.
    record WrongContent(byte[] content) implements Fault {}

    /// The index sends the headers and one byte of the body, and then hangs until the test closes
    /// the index.
    record Stall() implements Fault {}

    /// The index sends the correct response body after a delay.
    record Delay(Duration duration) implements Fault {}
  }

  /// An HTTP request that the index received. Header names are in lower case.
  public record Request(String path, String query, Map<String, String> headers) {
    public Optional<String> header(String name) {
      return Optional.ofNullable(headers.get(name));
    }
  }

  /// The page formats of the simple repository API that the index offers. `HTML` simulates an old
  /// index that has no JSON pages.
  public enum PageFormat {
    JSON_AND_HTML,
    HTML
  }

  /// The ports of closed indexes. A new index tries to reuse one, so that the index URL in pip's
  /// configuration stays the same between tests.
  private static final Deque<Integer> REUSABLE_PORTS = new ConcurrentLinkedDeque<>();

  private record ProjectFile(byte[] content, Map<String, Object> entry) {}

  /// A saved copy of the list of projects and files that a [FakeIndex] serves.
  public static final class Snapshot {
    private final Map<String, Map<String, ProjectFile>> filesByProject = new TreeMap<>();
  }

  private final HttpServer server;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final String scheme;
  private final Map<String, Map<String, ProjectFile>> filesByProject = new ConcurrentHashMap<>();
  private final Map<String, FixedPage> fixedPagesByPath = new ConcurrentHashMap<>();
  private final Map<String, Queue<Fault>> faultsByPath = new ConcurrentHashMap<>();
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private volatile PageFormat pageFormat = PageFormat.JSON_AND_HTML;
  private volatile Optional<String> requiredAuthorization = Optional.empty();

  private record FixedPage(String contentType, byte[] content) {}

  public FakeIndex() {
    this("http", Optional.empty());
  }

  /// Starts an index that serves HTTPS.
  public FakeIndex(SSLContext tls, boolean requiresClientCertificate) {
    this(
        "https",
        Optional.of(
            new HttpsConfigurator(tls) {
              @Override
              public void configure(com.sun.net.httpserver.HttpsParameters parameters) {
                javax.net.ssl.SSLParameters sslParameters = tls.getDefaultSSLParameters();
                sslParameters.setNeedClientAuth(requiresClientCertificate);
                parameters.setSSLParameters(sslParameters);
              }
            }));
  }

  private FakeIndex(String scheme, Optional<HttpsConfigurator> tls) {
    this.scheme = scheme;
    try {
      if (tls.isPresent()) {
        HttpsServer httpsServer = HttpsServer.create(loopbackAddress(0), 0);
        httpsServer.setHttpsConfigurator(tls.get());
        server = httpsServer;
      } else {
        server = createHttpServer();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(executor);
    server.createContext("/", this::handleRequest);
    server.start();
  }

  private static HttpServer createHttpServer() throws IOException {
    Integer port = REUSABLE_PORTS.poll();
    if (port != null) {
      try {
        return HttpServer.create(loopbackAddress(port), 0);
      } catch (BindException _) {
        // Another socket has taken the port, so fall back to any free port.
      }
    }
    return HttpServer.create(loopbackAddress(0), 0);
  }

  private static InetSocketAddress loopbackAddress(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /// Returns the index's address in the form `host:port`.
  public String authority() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  public URI url(String path) {
    return URI.create(scheme + "://" + authority() + path);
  }

  public IndexUrl indexUrl() {
    return new IndexUrl(url("/simple/"));
  }

  public FakeIndex setPageFormat(PageFormat format) {
    pageFormat = format;
    return this;
  }

  /// Makes the index respond with HTTP 401 to requests that lack this `Authorization` header value.
  public FakeIndex requireAuthorization(String authorization) {
    requiredAuthorization = Optional.of(authorization);
    return this;
  }

  /// Publishes a file, such as a wheel, on this index. The project's page lists the file's SHA-256
  /// hash and size.
  ///
  /// @param extraFields fields to add to or override in the file's JSON entry; map a field to
  ///   `null` to clear it
  public FakeIndex add(
      String project, String fileName, byte[] content, Map<String, Object> extraFields) {
    Map<String, Object> entry = new TreeMap<>();
    entry.put("filename", fileName);
    entry.put("url", "../../files/" + fileName);
    entry.put("hashes", Map.of("sha256", sha256(content)));
    entry.put("size", content.length);
    entry.put("core-metadata", Map.of("sha256", sha256(new byte[0])));
    entry.putAll(extraFields);
    filesByProject
        .computeIfAbsent(ProjectName.of(project).value(), _ -> new ConcurrentHashMap<>())
        .put(fileName, new ProjectFile(content, entry));
    return this;
  }

  /// Returns a copy of the projects and files that this index serves. Pass the copy to [#restore]
  /// to serve the same files again.
  public Snapshot snapshot() {
    Snapshot snapshot = new Snapshot();
    filesByProject.forEach(
        (project, files) -> snapshot.filesByProject.put(project, Map.copyOf(files)));
    return snapshot;
  }

  /// Makes this index serve the files that [#snapshot] saved from this or another index.
  public void restore(Snapshot snapshot) {
    snapshot.filesByProject.forEach(
        (project, files) -> filesByProject.put(project, new ConcurrentHashMap<>(files)));
  }

  /// Removes a project and all its files from this index.
  public FakeIndex remove(String project) {
    filesByProject.remove(ProjectName.of(project).value());
    return this;
  }

  public FakeIndex add(String project, String fileName, byte[] content) {
    return add(project, fileName, content, Map.of());
  }

  /// Serves fixed content at `path`, in place of any generated project page or file.
  public FakeIndex addPage(String path, String contentType, String content) {
    fixedPagesByPath.put(
        path, new FixedPage(contentType, content.getBytes(StandardCharsets.UTF_8)));
    return this;
  }

  /// Queues faults for `path`. Each later request for that path consumes one fault, in order.
  public FakeIndex injectFaults(String path, Fault... faults) {
    faultsByPath.computeIfAbsent(path, _ -> new ConcurrentLinkedQueue<>()).addAll(List.of(faults));
    return this;
  }

  /// Redirects the next request for `path` to `location` with HTTP 302.
  public FakeIndex redirectOnce(String path, String location) {
    return injectFaults(path, new Fault.Status(302, Map.of("Location", location)));
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  public long countRequests(String path) {
    return requests.stream().filter(request -> request.path().equals(path)).count();
  }

  public static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    int port = server.getAddress().getPort();
    executor.shutdownNow();
    server.stop(0);
    REUSABLE_PORTS.push(port);
  }

  private void handleRequest(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      Map<String, String> headers =
          exchange.getRequestHeaders().entrySet().stream()
              .collect(
                  Collectors.toMap(
                      entry -> entry.getKey().toLowerCase(java.util.Locale.ROOT),
                      entry -> String.join(", ", entry.getValue())));
      String query = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
      requests.add(new Request(path, query, headers));
      Fault fault = faultsByPath.getOrDefault(path, new ArrayDeque<>()).poll();
      if (fault instanceof Fault.Status(int status, Map<String, String> responseHeaders)) {
        responseHeaders.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(status, -1);
      } else if (fault instanceof Fault.Reset) {
        return; // Close the connection without a response.
      } else if (requiredAuthorization.isPresent()
          && !requiredAuthorization.equals(Optional.ofNullable(headers.get("authorization")))) {
        exchange.sendResponseHeaders(401, -1);
      } else {
        sendResponse(exchange, path, Optional.ofNullable(fault));
      }
    }
  }

  private void sendResponse(HttpExchange exchange, String path, Optional<Fault> fault)
      throws IOException {
    if (fixedPagesByPath.containsKey(path)) {
      FixedPage page = fixedPagesByPath.get(path);
      exchange.getResponseHeaders().set("Content-Type", page.contentType());
      sendBodyOrFault(exchange, 200, page.content(), fault);
    } else if (path.startsWith("/simple/") && path.endsWith("/")) {
      String name = path.substring("/simple/".length(), path.length() - 1);
      if (filesByProject.containsKey(name)) {
        sendProjectPage(exchange, name, fault);
      } else {
        exchange.sendResponseHeaders(404, -1);
      }
    } else {
      sendFile(exchange, path.substring(path.lastIndexOf('/') + 1), fault);
    }
  }

  private void sendProjectPage(HttpExchange exchange, String name, Optional<Fault> fault)
      throws IOException {
    String accept = String.valueOf(exchange.getRequestHeaders().getFirst("Accept"));
    boolean usesJson = pageFormat == PageFormat.JSON_AND_HTML && accept.contains("simple.v1+json");
    String content =
        usesJson
            ? IndexPageRenderer.renderJson(name, listFileEntries(name))
            : IndexPageRenderer.renderHtml(listFileEntries(name));
    exchange
        .getResponseHeaders()
        .set("Content-Type", usesJson ? "application/vnd.pypi.simple.v1+json" : "text/html");
    byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
    if (String.valueOf(exchange.getRequestHeaders().getFirst("Accept-Encoding")).contains("gzip")) {
      exchange.getResponseHeaders().set("Content-Encoding", "gzip");
      ByteArrayOutputStream compressed = new ByteArrayOutputStream();
      try (OutputStream out = new GZIPOutputStream(compressed)) {
        out.write(bytes);
      }
      bytes = compressed.toByteArray();
    }
    sendBodyOrFault(exchange, 200, bytes, fault);
  }

  private List<Map<String, Object>> listFileEntries(String project) {
    List<Map<String, Object>> entries = new ArrayList<>();
    filesByProject.get(project).values().forEach(file -> entries.add(file.entry()));
    entries.sort(java.util.Comparator.comparing(entry -> String.valueOf(entry.get("filename"))));
    return entries;
  }

  private void sendFile(HttpExchange exchange, String fileName, Optional<Fault> fault)
      throws IOException {
    Optional<byte[]> content =
        filesByProject.values().stream()
            .flatMap(files -> Optional.ofNullable(files.get(fileName)).stream())
            .map(ProjectFile::content)
            .findFirst();
    if (content.isEmpty()) {
      exchange.sendResponseHeaders(404, -1);
      return;
    }
    byte[] fileContent =
        fault.isPresent() && fault.get() instanceof Fault.ReplacedFile(byte[] oldContent, int _)
            ? oldContent
            : content.get();
    String etag = "\"" + sha256(fileContent).substring(0, 16) + "\"";
    exchange.getResponseHeaders().set("ETag", etag);
    String range = exchange.getRequestHeaders().getFirst("Range");
    if (range == null || !etag.equals(exchange.getRequestHeaders().getFirst("If-Range"))) {
      sendBodyOrFault(exchange, 200, fileContent, fault);
      return;
    }
    int startOffset = Integer.parseInt(range.substring("bytes=".length(), range.length() - 1));
    exchange
        .getResponseHeaders()
        .set(
            "Content-Range",
            "bytes " + startOffset + "-" + (fileContent.length - 1) + "/" + fileContent.length);
    sendBodyOrFault(
        exchange,
        206,
        java.util.Arrays.copyOfRange(fileContent, startOffset, fileContent.length),
        fault);
  }

  private void sendBodyOrFault(
      HttpExchange exchange, int status, byte[] content, Optional<Fault> fault) throws IOException {
    byte[] body = content;
    if (fault.isPresent() && fault.get() instanceof Fault.WrongContent(byte[] wrongContent)) {
      body = wrongContent;
    }
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    OutputStream out = exchange.getResponseBody();
    if (fault.isPresent() && fault.get() instanceof Fault.ReplacedFile(byte[] _, int bytes)) {
      out.write(body, 0, bytes);
      out.flush();
    } else if (fault.isPresent() && fault.get() instanceof Fault.TruncatedBody(int bytes)) {
      out.write(body, 0, bytes);
      out.flush();
    } else if (fault.isPresent() && fault.get() instanceof Fault.Stall) {
      out.write(body, 0, 1);
      out.flush();
      sleep(Duration.ofMinutes(5));
    } else if (fault.isPresent() && fault.get() instanceof Fault.Delay(Duration duration)) {
      sleep(duration);
      out.write(body);
    } else {
      out.write(body);
    }
  }

  private static void sleep(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
