package org.asaman.host.index.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests against a fake registry that requires a bearer token, as public ones do, and redirects
/// blob downloads to a second server.
class OciRegistryClientTest {
  private static final byte[] CONTENT = "a layer".getBytes(UTF_8);
  private static final String SHA256 = Digest.of(CONTENT).hash();

  @TempDir Path folder;
  private final List<String> blobServerAuthHeaders = new CopyOnWriteArrayList<>();
  private HttpServer registry;
  private HttpServer blobServer;

  @BeforeEach
  void start() throws IOException {
    blobServer = startServer();
    blobServer.createContext(
        "/",
        exchange -> {
          blobServerAuthHeaders.add(
              String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
          respond(exchange, 200, CONTENT);
        });
    registry = startServer();
    registry.createContext("/token", exchange -> respond(exchange, 200, tokenResponse(exchange)));
    registry.createContext("/v2/", this::handleRegistryRequest);
  }

  @AfterEach
  void stop() {
    registry.stop(0);
    blobServer.stop(0);
  }

  private static HttpServer startServer() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    return server;
  }

  private static String authority(HttpServer server) {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private static byte[] tokenResponse(HttpExchange exchange) {
    String query = exchange.getRequestURI().getQuery();
    String token = query.equals("service=us&scope=repository:a/b:pull") ? "good" : "bad";
    return ("{\"token\": \"" + token + "\"}").getBytes(UTF_8);
  }

  private void handleRegistryRequest(HttpExchange exchange) throws IOException {
    if (!"Bearer good".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      exchange
          .getResponseHeaders()
          .add(
              "WWW-Authenticate",
              "Bearer realm=\"http://" + authority(registry) + "/token\",service=\"us\"");
      respond(exchange, 401, new byte[0]);
    } else if (exchange.getRequestURI().getPath().equals("/v2/a/b/blobs/sha256:" + SHA256)) {
      exchange.getResponseHeaders().add("Location", "http://" + authority(blobServer) + "/blob");
      respond(exchange, 307, new byte[0]);
    } else {
      respond(exchange, 200, CONTENT);
    }
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private OciRegistryClient createClient(String reference) {
    return OciRegistryClient.of("oci://" + authority(registry) + "/a/b" + reference, Map.of());
  }

  @Test
  void dropsBearerTokenOnRedirectToAnotherServer() {
    Path target = folder.resolve("layer");
    createClient("@sha256:" + SHA256).download(SHA256, OciRegistryClient.PartKind.BLOB, target);
    assertThat(target).hasBinaryContent(CONTENT);
    assertThat(blobServerAuthHeaders).containsExactly("null");
  }

  @Test
  void rejectsManifestWithWrongHash() {
    String wrongHash = "0".repeat(64);
    assertThatThrownBy(() ->
            createClient("@sha256:" + wrongHash)
                .download(
                    wrongHash, OciRegistryClient.PartKind.MANIFEST, folder.resolve("manifest")))
        .hasMessageContaining(SHA256);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void rejectsImageTagThatIsNotPinnedByDigest() {
    assertThatThrownBy(() -> createClient(":1")).hasMessageContaining("a/b@sha256:" + SHA256);
    assertThatThrownBy(() -> createClient(" no"))
        .hasMessageContaining("invalid container image reference");
  }
}
