package org.asaman.engine.index;

import org.asaman.engine.index.settings.IndexUrl;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.problem.ProblemFormatter;

/// Serves a resolver on the loopback address, so that its requests go through asaman's client. A
/// random path keeps other users of the machine out.
public final class LoopbackServer implements AutoCloseable {
  private final String secret = "/" + UUID.randomUUID() + "/";
  private final AtomicReference<Optional<RuntimeException>> fault =
      new AtomicReference<>(Optional.empty());
  private final HttpServer server;

  public interface Handler {
    void answer(String path, HttpExchange exchange) throws IOException;
  }

  public LoopbackServer(String resolver, Handler handler) {
    try {
      this.server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new AsamanException(
          new Problem.BadTool(
              resolver,
              "needs a port on the loopback address (" + ProblemFormatter.why(e) + ")",
              "allow local connections"),
          e);
    }
    server.createContext(
        secret,
        exchange -> {
          try {
            handler.answer(exchange.getRequestURI().getPath().substring(secret.length()), exchange);
          } catch (AsamanException | SetupException e) {
            fault.updateAndGet(first -> first.or(() -> Optional.of(e)));
            exchange.sendResponseHeaders(424, -1);
          } finally {
            exchange.close();
          }
        });
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  public IndexUrl address() {
    return IndexUrl.of("http://127.0.0.1:" + server.getAddress().getPort() + secret);
  }

  /// The first error of the servers behind it.
  public Optional<RuntimeException> fault() {
    return fault.get();
  }

  public static void send(Path file, HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, Files.size(file));
    Files.copy(file, exchange.getResponseBody());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
