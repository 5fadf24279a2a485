package org.asaman.engine.git;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.engine.process.ChildProcess;

/// What a server answered, as far as git's errors and its trace of the HTTP headers tell.
record Reply(ChildProcess.Ended ended) {
  enum Kind {
    DONE,
    /// Status 200, with something that is no list of references.
    PAGE,
    MOVED,
    NOT_FOUND,
    UNAUTHORIZED,
    FORBIDDEN,
    THROTTLED,
    FAILED
  }

  Kind kind() {
    if (ended.exitCode() == 0) {
      return Kind.DONE;
    }
    if (says("(returned error:|HTTP) 429\\b|remote error: .*temporarily limiting")) {
      return Kind.THROTTLED;
    }
    if (says("terminal prompts disabled|Authentication failed for|(returned error:|HTTP) 401\\b")) {
      return Kind.UNAUTHORIZED;
    }
    if (says("(returned error:|HTTP) 403\\b")) {
      return Kind.FORBIDDEN;
    }
    if (says("returned error: 30[12378]\\b")) {
      return Kind.MOVED;
    }
    if (says("repository '.*' not found$")) {
      return Kind.NOT_FOUND;
    }
    return says("is this a git repository\\?$") ? Kind.PAGE : Kind.FAILED;
  }

  private boolean says(String pattern) {
    return Pattern.compile("(?m)^(fatal|error): .*(" + pattern + ")")
        .matcher(ended.errors())
        .find();
  }

  Optional<String> header(String name) {
    return Pattern.compile("(?im)<= Recv header: " + name + ": *(.*\\S)")
        .matcher(ended.errors())
        .results()
        .map(match -> match.group(1))
        .reduce((_, last) -> last);
  }

  /// RFC 9110, 10.2.3: seconds or a date.
  Optional<Duration> retryAfter() {
    try {
      return header("retry-after")
          .map(text ->
              text.matches("\\d{1,18}")
                  ? Duration.ofSeconds(Long.parseLong(text))
                  : Duration.between(
                      Instant.now(),
                      DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from)));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /// The trace stays out of every message.
  @Override
  public String toString() {
    return kind().toString();
  }
}
