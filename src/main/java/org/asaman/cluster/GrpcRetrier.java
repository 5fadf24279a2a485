package org.asaman.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertificateException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.ValueOrProblem;

/// Retries gRPC calls after transient errors. Turns permanent failures into errors for the user.
final class GrpcRetrier {
  /// Timeouts get fewer attempts than other errors, because each takes a minute or more.
  private static final int MAX_ATTEMPTS_ON_TIMEOUT = 2;

  private static final int MAX_MESSAGE_LENGTH = 200;

  private static final Hint RETRY_HINT = Hint.of("try again later");
  private static final Hint REPORT_HINT =
      Hint.of("if the error persists, report it to the server's administrator");

  /// Secrets shorter than this are not redacted from error messages, because they would match
  /// ordinary words.
  private static final int MIN_SECRET_LENGTH = 8;

  private final String serverName;
  private final RetryPolicy policy;
  private final List<String> secrets;
  private final Runnable reconnect;

  /// True if the server stayed unreachable through all retries of a call. Later calls then fail
  /// without retrying, until the server responds again.
  private volatile boolean serverDown;

  /// Creates a retrier for the calls to one server.
  ///
  /// @param secrets values to redact from error messages, in case the server echoes them
  /// @param reconnect runs before each retry, to make the gRPC channel reconnect immediately
  GrpcRetrier(
      String serverName, RetryPolicy policy, Collection<String> secrets, Runnable reconnect) {
    this.serverName = serverName;
    this.secrets =
        secrets.stream()
            .flatMap(secret -> Stream.concat(Stream.of(secret), Stream.of(secret.split(" "))))
            .filter(secret -> secret.length() >= MIN_SECRET_LENGTH)
            .toList();
    this.policy = policy;
    this.reconnect = reconnect;
  }

  GrpcRetrier withPolicy(RetryPolicy newPolicy) {
    return new GrpcRetrier(serverName, newPolicy, secrets, reconnect);
  }

  /// Runs a gRPC call, and retries it after transient errors.
  ///
  /// @param callDescription the words that follow "failed to" in an error, such as "run the build"
  <T> T execute(String callDescription, ValueOrProblem.Step<T> call) throws InterruptedException {
    for (int failures = 1; ; failures++) {
      try {
        T result = call.run();
        markReachable();
        return result;
      } catch (StatusRuntimeException e) {
        backOffOrThrow(callDescription, e, failures);
      }
    }
  }

  /// Marks the server as reachable. This re-enables retries after an outage.
  void markReachable() {
    serverDown = false;
  }

  /// Handles a failed call by sleeping until the next attempt is due.
  ///
  /// @param failures the number of failed attempts, including this one
  /// @throws AsamanException if the error is permanent or no attempts remain
  void backOffOrThrow(String callDescription, StatusRuntimeException e, int failures)
      throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    int maxAttempts =
        switch (e.getStatus().getCode()) {
          case UNAVAILABLE -> policy.maxAttemptsIfUnavailable();
          case DEADLINE_EXCEEDED -> Math.min(MAX_ATTEMPTS_ON_TIMEOUT, policy.maxAttempts());
          default -> policy.maxAttempts();
        };
    if (serverDown || failures >= maxAttempts || !isTransient(e)) {
      serverDown = e.getStatus().getCode() == Status.Code.UNAVAILABLE;
      throw toUserError(callDescription, e);
    }
    Thread.sleep(new Backoff(policy.initialDelay(), policy.maxDelay()).delay(failures - 1));
    reconnect.run();
  }

  /// Creates a gRPC exception. Throw it when the server's response is invalid, so that the call
  /// goes through the same retry logic as any failed call.
  static StatusRuntimeException statusException(Status status, String reason) {
    return status.withDescription(reason).asRuntimeException();
  }

  /// Returns true if a retry may succeed.
  static boolean isTransient(StatusRuntimeException e) {
    return switch (e.getStatus().getCode()) {
      case UNAVAILABLE -> !isTlsError(e);
      case DEADLINE_EXCEEDED,
          ABORTED,
          RESOURCE_EXHAUSTED,
          INTERNAL,
          UNKNOWN,
          DATA_LOSS,
          CANCELLED ->
          true;
      default -> false;
    };
  }

  private static boolean isTlsError(Throwable e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException || cause instanceof CertificateException) {
        return true;
      }
    }
    return false;
  }

  /// Converts a permanent gRPC failure into an error for the user.
  AsamanException toUserError(String callDescription, StatusRuntimeException e) {
    Status status = e.getStatus();
    String serverMessage = extractMessage(status);
    Message failure = Message.of("failed to " + callDescription);
    Message message =
        switch (status.getCode()) {
          case UNAVAILABLE ->
              isTlsError(e)
                  ? Message.of(
                      "failed to establish a trusted TLS connection",
                      Hint.of("pass the server's CA certificate with `--remote-ca`"),
                      Hint.of("for mutual TLS, also pass `--remote-cert` and `--remote-key`"))
                  : Message.of(
                      "the server does not answer",
                      Hint.of("check that the server is running, and try again"),
                      Hint.of(
                          "for a new URL, check its scheme: `grpcs://` uses TLS,"
                              + " and `grpc://` does not"));
          case DEADLINE_EXCEEDED ->
              failure.withCause("the request timed out").withHints(RETRY_HINT);
          case UNAUTHENTICATED ->
              Message.of(
                  "the server does not accept the credentials",
                  Hint.of("pass a valid token with `--remote-header`"),
                  Hint.of("for mutual TLS, check `--remote-cert` and `--remote-key`"));
          case PERMISSION_DENIED ->
              failure
                  .withCause("permission denied")
                  .withHints(Hint.of("ask the server's administrator for access"));
          case RESOURCE_EXHAUSTED ->
              failure
                  .withCause("the server is out of capacity, or a quota is used up")
                  .withHints(RETRY_HINT, REPORT_HINT);
          case UNIMPLEMENTED ->
              failure
                  .withCause("the server does not support this request")
                  .withHints(Hint.of("use a server that implements the Remote Execution API"));
          case INTERNAL, UNKNOWN, DATA_LOSS, CANCELLED, ABORTED ->
              failure.withHints(RETRY_HINT, REPORT_HINT);
          default -> failure.withCause("the server rejected the request").withHints(REPORT_HINT);
        };
    // For a timeout, gRPC's description holds only internal timings.
    if (!serverMessage.isEmpty() && status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
      message = message.withCause(serverMessage);
    }
    return new AsamanException(new Problem.RemoteFailed(serverName, message), e);
  }

  AsamanException serverError(Message message) {
    return new AsamanException(new Problem.RemoteFailed(serverName, message));
  }

  AsamanException serverError(String message, Hint... hints) {
    return serverError(Message.of(message, hints));
  }

  /// Returns a printable message for a gRPC error. If the description is empty or just "io
  /// exception", uses the message of the root cause.
  private String extractMessage(Status status) {
    String description = Objects.requireNonNullElse(status.getDescription(), "").strip();
    Throwable cause = status.getCause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    boolean isGeneric = description.isEmpty() || description.equals("io exception");
    String serverMessage =
        isGeneric && cause != null && cause.getMessage() != null ? cause.getMessage() : description;
    return sanitize(serverMessage);
  }

  /// Makes text from the server safe to print: keeps the first line, redacts secrets and limits the
  /// length.
  String sanitize(String text) {
    String line = text.lines().findFirst().orElse("");
    for (String secret : secrets) {
      line = line.replace(secret, "***");
    }
    return DisplayTextSanitizer.truncate(line, MAX_MESSAGE_LENGTH);
  }
}
