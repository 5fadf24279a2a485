package org.asaman.apps.serve;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// What happens, as a line of JSON each, and how often.
///
/// @param responseCountsByStatus how many requests were answered, by status
record ServerEventLogger(
    Consumer<String> logSink, Map<Integer, AtomicLong> responseCountsByStatus) {

  ServerEventLogger(Consumer<String> logSink) {
    this(logSink, new ConcurrentSkipListMap<>());
  }

  private static ObjectNode createEvent(String eventName) {
    return JsonMapper.shared()
        .createObjectNode()
        .put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString())
        .put("event", eventName);
  }

  /// Passes on a request, and writes down what came of it.
  void request(FilterChain chain, RoutingRequest request, RoutingResponse response) {
    long startNanos = System.nanoTime();
    try {
      chain.proceed();
    } finally {
      int status = response.status().code();
      responseCountsByStatus.computeIfAbsent(status, _ -> new AtomicLong()).incrementAndGet();
      logSink.accept(
          createEvent("request")
              .put("client", request.remotePeer().host())
              .put("method", request.prologue().method().text())
              .put("path", request.path().rawPath())
              .put("agent", request.headers().first(HeaderNames.USER_AGENT).orElse(""))
              .put("status", status)
              .put("milliseconds", (System.nanoTime() - startNanos) / 1_000_000)
              .toString());
    }
  }

  /// Somebody took a file that is not proven.
  void logUnverifiedDownload(String filename, String reason) {
    logSink.accept(createEvent("unproven").put("file", filename).put("why", reason).toString());
  }

  void result(WheelVerificationRow wheel, String result, String summary) {
    logSink.accept(
        createEvent("result")
            .put("file", wheel.filename())
            .put("result", result)
            .put("summary", summary)
            .toString());
  }

  void logError(String context, Throwable e) {
    logSink.accept(createEvent("error").put("what", context).put("error", e.toString()).toString());
  }
}
