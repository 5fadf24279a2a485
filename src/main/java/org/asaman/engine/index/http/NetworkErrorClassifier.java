package org.asaman.engine.index.http;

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
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;

/// Classifies network errors as transient or permanent, and describes them for the user.
public final class NetworkErrorClassifier {
  private NetworkErrorClassifier() {}

  /// Signals that a server is overloaded or temporarily failing, as with status 429 or 503.
  public static final class ServerBusyException extends IOException {
    private static final long serialVersionUID = 1L;
    private final transient Optional<Duration> retryAfter;

    public ServerBusyException(HttpResponse response) {
      super("the server returned HTTP status " + response.status());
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

  public static String describe(IOException error, Duration timeout) {
    return switch (error) {
      case ServerBusyException e -> String.valueOf(e.getMessage());
      case UnknownHostException _ -> "host name not found";
      case ConnectTimeoutException _ -> "the connection timed out";
      case ConnectException _, NoRouteToHostException _ -> "the server cannot be reached";
      case SocketTimeoutException _ -> "timed out after " + timeout.toSeconds() + " s without data";
      case SSLException e -> "the TLS connection failed: " + e.getMessage();
      case IOException e -> "the connection was lost (" + e.getMessage() + ")";
    };
  }

  public static Hint hint(IOException error) {
    return error instanceof SSLException && !isTransient(error)
        ? Hint.of(
            "if the server uses a private CA, set `SSL_CERT_FILE` or pip's `cert` to its certificate")
        : Hint.of("check your network connection, the URL and your proxy settings");
  }

  private static boolean hasCause(Throwable error, Class<? extends Throwable> type) {
    return Stream.<Throwable>iterate(error, cause -> cause != null, Throwable::getCause)
        .limit(20)
        .anyMatch(type::isInstance);
  }

  /// Returns the error for a response that only the server's administrator can correct.
  public static AsamanException responseError(URI url, String message) {
    return responseError(url, Message.of(message));
  }

  public static AsamanException responseError(URI url, Message message) {
    // Findings hash this hint, so `DownloadErrorMessageNormalizer` must match its wording.
    return requestError(
        url,
        message.withHints(Hint.of("check the URL, or report this to the server's administrator")));
  }

  public static AsamanException requestError(URI url, String message, Hint... hints) {
    return requestError(url, Message.of(message, hints));
  }

  public static AsamanException requestError(URI url, Message message) {
    return new AsamanException(new Problem.IndexFailed(Urls.redact(url), message));
  }
}
