package org.asaman.engine.index.registry;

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

/// A registry that asks for a token, as public ones do, and has its blobs elsewhere.
class OciRegistryClientTest {
  private static final byte[] CONTENT = "a layer".getBytes(UTF_8);
  private static final String SHA256 = Digest.of(CONTENT).hash();

  @TempDir Path folder;
  private final List<String> elsewhere = new CopyOnWriteArrayList<>();
  private HttpServer registry;
  private HttpServer store;

  @BeforeEach
  void start() throws IOException {
    store = server();
    store.createContext(
        "/",
        exchange -> {
          elsewhere.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
          answer(exchange, 200, CONTENT);
        });
    registry = server();
    registry.createContext("/token", exchange -> answer(exchange, 200, token(exchange)));
    registry.createContext("/v2/", this::serve);
  }

  @AfterEach
  void stop() {
    registry.stop(0);
    store.stop(0);
  }

  private static HttpServer server() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    return server;
  }

  private static String address(HttpServer server) {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private static byte[] token(HttpExchange exchange) {
    String asked = exchange.getRequestURI().getQuery();
    String token = asked.equals("service=us&scope=repository:a/b:pull") ? "good" : "bad";
    return ("{\"token\": \"" + token + "\"}").getBytes(UTF_8);
  }

  private void serve(HttpExchange exchange) throws IOException {
    if (!"Bearer good".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      exchange
          .getResponseHeaders()
          .add(
              "WWW-Authenticate",
              "Bearer realm=\"http://" + address(registry) + "/token\",service=\"us\"");
      answer(exchange, 401, new byte[0]);
    } else if (exchange.getRequestURI().getPath().equals("/v2/a/b/blobs/sha256:" + SHA256)) {
      exchange.getResponseHeaders().add("Location", "http://" + address(store) + "/blob");
      answer(exchange, 307, new byte[0]);
    } else {
      answer(exchange, 200, CONTENT);
    }
  }

  private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private OciRegistryClient open(String reference) {
    return OciRegistryClient.of("oci://" + address(registry) + "/a/b" + reference, Map.of());
  }

  @Test
  void theTokenGoesToTheRegistryAlone() {
    Path target = folder.resolve("layer");
    open("@sha256:" + SHA256).get(SHA256, OciRegistryClient.PartKind.BLOB, target);
    assertThat(target).hasBinaryContent(CONTENT);
    assertThat(elsewhere).containsExactly("null");
  }

  @Test
  void whatHasAnotherHashIsRefused() {
    String other = "0".repeat(64);
    assertThatThrownBy(() ->
            open("@sha256:" + other)
                .get(other, OciRegistryClient.PartKind.MANIFEST, folder.resolve("manifest")))
        .hasMessageContaining(SHA256);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aTagIsToldWithWhatItMeansToday() {
    assertThatThrownBy(() -> open(":1")).hasMessageContaining("a/b@sha256:" + SHA256);
    assertThatThrownBy(() -> open(" no")).hasMessageContaining("is not the address of an image");
  }
}
