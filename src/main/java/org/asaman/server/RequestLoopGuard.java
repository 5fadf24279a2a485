package org.asaman.server;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import java.util.UUID;
import java.util.function.Consumer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.index.PackageIndexClient;

/// Rejects a request that this server sent to its upstream index and then received itself, for
/// example through a reverse proxy. Otherwise, that request and the client's original request would
/// wait for each other.
final class RequestLoopGuard implements Filter {
  private static final HeaderName SERVER_ID_HEADER = HeaderNames.create("Asaman-Server-Id");

  private final String serverId = UUID.randomUUID().toString();
  private final Consumer<Message> warningSink;

  /// Marks all later requests of `upstreamIndex` as coming from this server.
  RequestLoopGuard(PackageIndexClient upstreamIndex, Consumer<Message> warningSink) {
    this.warningSink = warningSink;
    upstreamIndex.addRequestHeader(SERVER_ID_HEADER.defaultCase(), serverId);
  }

  @Override
  public void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
    if (request.headers().first(SERVER_ID_HEADER).filter(serverId::equals).isEmpty()) {
      chain.proceed();
      return;
    }
    String summary = "the upstream index leads back to this server";
    warningSink.accept(
        Message.of(
            summary,
            Hint.of("restart the server with `--index-url` and the URL of another index")));
    // Status 508 would fit better, but clients retry after a server error.
    HttpResponseSender.sendError(response, Status.MISDIRECTED_REQUEST_421, summary);
  }
}
