package org.asaman.host.index.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.host.concurrent.Backoff;

/// Classifies network errors as transient or permanent, and describes them for the user.
public final class NetworkErrorClassifier {
  private NetworkErrorClassifier() {}

  /// A failed transfer that asaman detects rather than the HTTP library, such as a download that is
  /// too short. A retry may succeed.
  public static class TransferException extends IOException {
    private static final long serialVersionUID = 1L;
    final transient CodedReason reason;

    public TransferException(CodedReason reason, String message) {
      super(message);
      this.reason = reason;
    }
  }

  /// Signals that a server is overloaded or temporarily failing, as with status 429 or 503.
  public static final class ServerBusyException extends TransferException {
    private static final long serialVersionUID = 1L;
    private final transient Optional<Duration> retryAfter;

    public ServerBusyException(HttpResponse response) {
      super(
          ReasonCode.HTTP_STATUS.with(response.status()),
          "the server returned HTTP status " + response.status());
      this.retryAfter = response.header("Retry-After").flatMap(Backoff::parseRetryAfter);
    }
  }

  public static Optional<Duration> retryAfter(IOException error) {
    return error instanceof ServerBusyException busyError ? busyError.retryAfter : Optional.empty();
  }

  /// Returns true if a retry may succeed. Certificate errors and local file system errors are
  /// permanent.
  public static boolean isTransient(IOException error) {
    return !hasCause(error, CertificateException.class)
        && !hasCause(error, CertPathBuilderException.class)
        && !(error instanceof FileSystemException);
  }

  /// Returns true for an error of [#requestFailed]. A refusal, such as status 403, is an answer.
  public static boolean gotNoAnswer(AsamanException error) {
    return error.problem() instanceof Problem.IndexFailed
        && error.getCause() instanceof IOException;
  }

  /// Returns the error for a request whose last attempt failed with `error`.
  public static AsamanException requestFailed(
      URI url, IOException error, int attempts, Duration timeout) {
    boolean isCertificateError = error instanceof SSLException && !isTransient(error);
    String advice =
        isCertificateError
            ? "if the server uses a private CA, set `SSL_CERT_FILE` or pip's `cert` to its certificate"
            : "check your network connection, the URL and your proxy settings";
    Cause cause = classify(error, timeout);
    CodedReason reason =
        (isCertificateError ? ReasonCode.CERTIFICATE_ERROR : ReasonCode.NETWORK_ERROR)
            .with(
                attempts > 1 ? ReasonCode.RETRIED.with(cause.reason(), attempts) : cause.reason());
    Message message =
        Message.of(
                "the request failed" + (attempts > 1 ? " (tried " + attempts + " times)" : ""),
                Hint.of(advice))
            .withCause(cause.text());
    return new AsamanException(
        new Problem.IndexFailed(Urls.redact(url), message, Optional.of(reason)), error);
  }

  /// Why a request failed: `text` is for the user, and `reason` is the machine-readable code.
  private record Cause(String text, CodedReason reason) {}

  private static Cause classify(IOException error, Duration timeout) {
    String text = String.valueOf(error.getMessage());
    String connectionLost = "the connection was lost (" + text + ")";
    return switch (error) {
      case ServerBusyException e -> new Cause(text, e.reason);
      case TransferException e ->
          new Cause(connectionLost, ReasonCode.CONNECTION_LOST.with(e.reason));
      case UnknownHostException _ ->
          new Cause("host name not found", ReasonCode.UNKNOWN_HOST.with());
      case ConnectTimeoutException _ ->
          new Cause("the connection timed out", ReasonCode.CONNECT_TIMEOUT.with());
      case ConnectException _, NoRouteToHostException _ ->
          new Cause("the server cannot be reached", ReasonCode.UNREACHABLE.with());
      case SocketTimeoutException _ ->
          new Cause(
              "timed out after " + timeout.toSeconds() + " s without data",
              ReasonCode.READ_TIMEOUT.with(timeout.toSeconds()));
      case SSLException e ->
          new Cause(
              "the TLS connection failed: " + text,
              e.getCause() instanceof TlsStrategies.NoCertificatesException cause
                  ? ReasonCode.NO_CERTIFICATES.with(
                      new CodedReason.Quote(text.replace(String.valueOf(cause.getMessage()), "")))
                  : ReasonCode.TLS_FAILED.with(new CodedReason.Quote(text)));
      default ->
          new Cause(connectionLost, ReasonCode.CONNECTION_LOST.with(new CodedReason.Quote(text)));
    };
  }

  private static boolean hasCause(Throwable error, Class<? extends Throwable> type) {
    return Stream.<Throwable>iterate(error, cause -> cause != null, Throwable::getCause)
        .limit(20)
        .anyMatch(type::isInstance);
  }

  /// Returns the error for a response that only the server's administrator can correct.
  public static AsamanException responseError(URI url, CodedReason reason, Message message) {
    return requestError(
        url,
        reason,
        message.withHints(Hint.of("check the URL, or report this to the server's administrator")));
  }

  public static AsamanException requestError(URI url, CodedReason reason, Message message) {
    return new AsamanException(
        new Problem.IndexFailed(Urls.redact(url), message, Optional.of(reason)));
  }

  public static AsamanException requestError(URI url, String message, Hint... hints) {
    return requestError(url, Message.of(message, hints));
  }

  public static AsamanException requestError(URI url, Message message) {
    return new AsamanException(new Problem.IndexFailed(Urls.redact(url), message));
  }
}
