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
import org.asaman.formats.problem.Problem;

/// What goes wrong between here and a server: which faults may pass, and their words.
public final class NetworkErrors {
  private NetworkErrors() {}

  /// A server that is overloaded or broken for now.
  public static final class BusyException extends IOException {
    private static final long serialVersionUID = 1L;
    private final transient Optional<Duration> retryAfter;

    public BusyException(HttpResponse answer) {
      super("answers with status " + answer.status());
      this.retryAfter = answer.header("Retry-After").flatMap(Backoff::asked);
    }
  }

  public static Optional<Duration> retryAfter(IOException fault) {
    return fault instanceof BusyException busy ? busy.retryAfter : Optional.empty();
  }

  /// A certificate stays what it is, and so does a file of this machine.
  public static boolean mayPass(IOException fault) {
    return !isAbout(fault, CertificateException.class)
        && !isAbout(fault, CertPathBuilderException.class)
        && !(fault instanceof FileSystemException);
  }

  public static String describe(IOException fault, Duration timeout) {
    return switch (fault) {
      case BusyException e -> String.valueOf(e.getMessage());
      case UnknownHostException _ -> "host name not found";
      case ConnectTimeoutException _ -> "cannot be reached in time";
      case ConnectException _, NoRouteToHostException _ -> "cannot be reached";
      case SocketTimeoutException _ -> "sends nothing for " + timeout.toSeconds() + " s";
      case SSLException e -> "no secure connection: " + e.getMessage();
      case IOException e -> "the connection was lost (" + e.getMessage() + ")";
    };
  }

  public static String hint(IOException fault) {
    return fault instanceof SSLException && !mayPass(fault)
        ? "name the authority's certificate with pip's 'cert' or SSL_CERT_FILE"
        : "check the network and pip's configuration (index-url, proxy)";
  }

  private static boolean isAbout(Throwable fault, Class<? extends Throwable> type) {
    return Stream.<Throwable>iterate(fault, t -> t != null, Throwable::getCause)
        .limit(20)
        .anyMatch(type::isInstance);
  }

  public static AsamanException failed(URI url, String what, String hint) {
    return new AsamanException(new Problem.IndexFailed(Urls.shown(url), what, hint));
  }
}
