package org.asaman.engine.source.git;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.process.ChildProcess;

/// What a server answered, as far as git's errors and its trace of the HTTP headers tell.
record GitServerResponse(ChildProcess.Ended ended) {
  enum Kind {
    DONE,
    /// Status 200, with something that is no list of references.
    PAGE,
    MOVED,
    NOT_FOUND,
    UNAUTHORIZED,
    FORBIDDEN,
    THROTTLED,
    /// A fault of the server or the connection that may pass.
    BUSY,
    FAILED
  }

  Kind kind() {
    if (ended.exitCode() == 0) {
      return Kind.DONE;
    }
    int status = status();
    if (status == 429
        || (status == 403 && retryAfter().isPresent())
        || says("rate limited by|remote error: .*temporarily limiting")) {
      return Kind.THROTTLED;
    }
    if (status == 401 || says("terminal prompts disabled|Authentication failed for")) {
      return Kind.UNAUTHORIZED;
    }
    if (status == 403) {
      return Kind.FORBIDDEN;
    }
    if (Set.of(301, 302, 303, 307, 308).contains(status)) {
      return Kind.MOVED;
    }
    if (says("repository '.*' not found$")) {
      return Kind.NOT_FOUND;
    }
    if (Backoff.mayHelp(status)
        || says(
            "Empty reply from server|Connection reset|non-properly terminated|unexpected eof|RPC failed; curl (18|52|55|56|92) ")) {
      return Kind.BUSY;
    }
    return says("is this a git repository\\?$") ? Kind.PAGE : Kind.FAILED;
  }

  /// The HTTP status in git's error, or 0.
  private int status() {
    Matcher found =
        Pattern.compile("(?m)^(?:fatal|error): .*(?:returned error:|HTTP) ([3-5]\\d\\d)\\b")
            .matcher(ended.errors());
    return found.find() ? Integer.parseInt(found.group(1)) : 0;
  }

  private boolean says(String pattern) {
    return Pattern.compile("(?m)^(fatal|error): .*(" + pattern + ")")
        .matcher(ended.errors())
        .find();
  }

  /// The error of a plain download names no status.
  boolean tracesNotFound() {
    return Pattern.compile("<= Recv header: HTTP/\\S+ 404\\b").matcher(ended.errors()).find();
  }

  Optional<String> header(String name) {
    return Pattern.compile("(?im)<= Recv header: " + name + ": *(.*\\S)")
        .matcher(ended.errors())
        .results()
        .map(match -> match.group(1))
        .reduce((_, last) -> last);
  }

  Optional<Duration> retryAfter() {
    return header("retry-after").flatMap(Backoff::asked);
  }

  /// The trace stays out of every message.
  @Override
  public String toString() {
    return kind().toString();
  }
}
