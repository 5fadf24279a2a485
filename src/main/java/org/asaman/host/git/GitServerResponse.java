package org.asaman.host.git;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.process.ChildProcess;

/// A git server's response, reconstructed from git's error messages and its trace of the HTTP
/// headers.
record GitServerResponse(ChildProcess.ProcessResult result) {
  /// Matches what GitHub and GitLab print over SSH for a missing repository.
  private static final Pattern SSH_NOT_FOUND_PATTERN =
      Pattern.compile(
          "(?m)^(ERROR: Repository not found|remote: (ERROR: )?The project you were looking for could not be found)");

  enum Kind {
    DONE,
    /// HTTP 200 with a body that is not a list of git refs, such as a web page.
    PAGE,
    MOVED,
    NOT_FOUND,
    UNAUTHORIZED,
    FORBIDDEN,
    THROTTLED,
    /// A transient server or connection error, so a retry may succeed.
    BUSY,
    FAILED
  }

  Kind kind() {
    if (result.exitCode() == 0) {
      return Kind.DONE;
    }
    int status = httpStatus();
    if (status == 429
        || (status == 403 && retryAfter().isPresent())
        || hasErrorMatching("rate limited by|remote error: .*temporarily limiting")) {
      return Kind.THROTTLED;
    }
    // Treat a password prompt as "unauthorized" only if the server has responded. Before that, git
    // may be asking for a proxy's password.
    if (status == 401
        || (serverStatus() != 0
            && hasErrorMatching("terminal prompts disabled|Authentication failed for"))) {
      return Kind.UNAUTHORIZED;
    }
    if (status == 403) {
      return Kind.FORBIDDEN;
    }
    if (Set.of(301, 302, 303, 307, 308).contains(status)) {
      return Kind.MOVED;
    }
    if (status == 410
        || hasErrorMatching("repository '.*' not found$|does not appear to be a git repository$")
        || SSH_NOT_FOUND_PATTERN.matcher(result.stderr()).find()) {
      return Kind.NOT_FOUND;
    }
    if (Backoff.isRetryableStatus(status)
        || hasErrorMatching(
            "Empty reply from server|Connection reset|non-properly terminated|unexpected eof|RPC failed; curl (18|52|55|56|92) ")) {
      return Kind.BUSY;
    }
    return hasErrorMatching("is this a git repository\\?$") ? Kind.PAGE : Kind.FAILED;
  }

  /// Returns the HTTP status in git's error message, or 0 if there is none.
  private int httpStatus() {
    Matcher matcher =
        Pattern.compile("(?m)^(?:fatal|error): .*(?:returned error:|HTTP) ([3-5]\\d\\d)\\b")
            .matcher(result.stderr());
    return matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
  }

  private boolean hasErrorMatching(String regex) {
    return Pattern.compile("(?m)^(fatal|error): .*(" + regex + ")").matcher(result.stderr()).find();
  }

  /// Returns the server's last HTTP status in git's curl trace, or 0 if it sent none. Git's error
  /// message omits the status of a plain file download.
  int serverStatus() {
    // A status that comes before the first `GET` is a proxy's response to `CONNECT`.
    int requestStart = result.stderr().indexOf("=> Send header: GET ");
    return requestStart < 0
        ? 0
        : findLast("HTTP/\\S+ (\\d{3})", result.stderr().substring(requestStart))
            .map(Integer::parseInt)
            .orElse(0);
  }

  /// Returns true if an HTTP server gave no answer, stopped sending, or is busy.
  boolean isUnanswered() {
    return kind() == Kind.BUSY
        || (kind() == Kind.FAILED
            && (serverStatus() == 0
                || hasErrorMatching("RPC failed; curl 28 |Operation too slow")));
  }

  Optional<String> header(String name) {
    return findLast(name + ": *(.*\\S)", result.stderr());
  }

  /// Returns the first group of the last response header in `trace` that matches `regex`.
  private static Optional<String> findLast(String regex, String trace) {
    return Pattern.compile("(?im)<= Recv header: " + regex)
        .matcher(trace)
        .results()
        .map(match -> match.group(1))
        .reduce((_, last) -> last);
  }

  Optional<Duration> retryAfter() {
    return header("retry-after").flatMap(Backoff::parseRetryAfter);
  }

  /// Omits git's output, because it contains HTTP headers that must not leak into messages.
  @Override
  public String toString() {
    return kind().toString();
  }
}
