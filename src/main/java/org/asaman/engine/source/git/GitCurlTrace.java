package org.asaman.engine.source.git;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the server's HTTP status in the trace that git writes with `GIT_TRACE_CURL`. A response to
/// `CONNECT` comes from a proxy, so it is skipped.
final class GitCurlTrace {
  private static final Pattern LINE_PATTERN =
      Pattern.compile(
          "(?:[\\d:.]+ \\S+ +)?(?:=> Send header: (GET|POST|CONNECT) |<= Recv header: HTTP/\\S+ (\\d{3}))");

  private volatile boolean awaitsServer;
  private volatile int serverStatus;

  static GitCurlTrace parse(String stderr) {
    GitCurlTrace trace = new GitCurlTrace();
    stderr.lines().forEach(trace::addLine);
    return trace;
  }

  void addLine(String line) {
    Matcher matcher = LINE_PATTERN.matcher(line);
    if (!matcher.lookingAt()) {
      return;
    }
    if (matcher.group(1) != null) {
      awaitsServer = !matcher.group(1).equals("CONNECT");
    } else if (awaitsServer) {
      serverStatus = Integer.parseInt(matcher.group(2));
    }
  }

  /// Returns the status of the server's latest response, or 0 if it has sent none.
  int serverStatus() {
    return serverStatus;
  }
}
