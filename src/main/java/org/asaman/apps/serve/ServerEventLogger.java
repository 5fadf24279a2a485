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
/// @param answers how many requests were answered, by status
record ServerEventLogger(Consumer<String> lines, Map<Integer, AtomicLong> answers) {

  ServerEventLogger(Consumer<String> lines) {
    this(lines, new ConcurrentSkipListMap<>());
  }

  private static ObjectNode line(String event) {
    return JsonMapper.shared()
        .createObjectNode()
        .put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString())
        .put("event", event);
  }

  /// Passes on a request, and writes down what came of it.
  void request(FilterChain chain, RoutingRequest request, RoutingResponse answer) {
    long begun = System.nanoTime();
    try {
      chain.proceed();
    } finally {
      int status = answer.status().code();
      answers.computeIfAbsent(status, _ -> new AtomicLong()).incrementAndGet();
      lines.accept(
          line("request")
              .put("client", request.remotePeer().host())
              .put("method", request.prologue().method().text())
              .put("path", request.path().rawPath())
              .put("agent", request.headers().first(HeaderNames.USER_AGENT).orElse(""))
              .put("status", status)
              .put("milliseconds", (System.nanoTime() - begun) / 1_000_000)
              .toString());
    }
  }

  /// Somebody took a file that is not proven.
  void served(String filename, String why) {
    lines.accept(line("unproven").put("file", filename).put("why", why).toString());
  }

  void result(WheelVerificationRow wheel, String result, String summary) {
    lines.accept(
        line("result")
            .put("file", wheel.filename())
            .put("result", result)
            .put("summary", summary)
            .toString());
  }

  void failed(String what, Throwable e) {
    lines.accept(line("error").put("what", what).put("error", e.toString()).toString());
  }
}
