package org.asaman.host.index;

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
import org.asaman.formats.problem.CommandScope;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.index.settings.IndexUrl;

/// An HTTP server on 127.0.0.1 that lets asaman act as a package index proxy for tools such as uv.
/// Every URL path starts with a random secret, so that other local users cannot use the server.
public final class LoopbackServer implements AutoCloseable {
  private final String secretPrefix = "/" + UUID.randomUUID() + "/";
  private final AtomicReference<Optional<RuntimeException>> firstError =
      new AtomicReference<>(Optional.empty());
  private final HttpServer server;

  public interface Handler {
    void handle(String path, HttpExchange exchange) throws IOException;
  }

  public LoopbackServer(String resolverName, Handler handler) {
    try {
      this.server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw AsamanException.badTool(
          resolverName,
          Message.of(
                  "failed to open a port on 127.0.0.1 for resolving dependencies",
                  Hint.of("allow localhost connections in your firewall or container"))
              .withCause(ProblemFormatter.describe(e)),
          e);
    }
    server.createContext(
        secretPrefix,
        exchange -> {
          try {
            handler.handle(
                exchange.getRequestURI().getPath().substring(secretPrefix.length()), exchange);
          } catch (AsamanException | MachineSetupException e) {
            firstError.updateAndGet(earlierError -> earlierError.or(() -> Optional.of(e)));
            exchange.sendResponseHeaders(424, -1);
          } finally {
            exchange.close();
          }
        });
    server.setExecutor(CommandScope.shareWith(Thread.ofPlatform().daemon()::start));
    server.start();
  }

  public IndexUrl indexUrl() {
    return IndexUrl.of("http://127.0.0.1:" + server.getAddress().getPort() + secretPrefix);
  }

  /// Returns the first error that occurred while handling a request. The client, such as uv,
  /// receives only HTTP 424, so use this error to report the actual cause.
  public Optional<RuntimeException> firstError() {
    return firstError.get();
  }

  public static void sendFile(Path file, HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, Files.size(file));
    Files.copy(file, exchange.getResponseBody());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
