package org.asaman.server;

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

/// Logs each server event as one line of JSON, and counts responses by HTTP status code.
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

  /// Passes a request down the filter chain, then logs the request with its response status and
  /// duration.
  void logRequest(FilterChain chain, RoutingRequest request, RoutingResponse response) {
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

  /// Logs that a client downloaded a file that has not passed verification.
  void logUnverifiedDownload(String filename, String reason) {
    logSink.accept(createEvent("unproven").put("file", filename).put("why", reason).toString());
  }

  void logResult(StoredWheelVerification wheel, String result, String summary) {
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
