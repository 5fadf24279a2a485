package org.asaman.host.index.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import org.asaman.formats.archive.BulkReadInputStream;
import org.asaman.formats.problem.Hint;
import org.asaman.host.concurrent.HostWait;

/// An HTTP response body that fails if the server sends it too slowly.
public final class ResponseBodyStream extends BulkReadInputStream {

  /// Limits how long asaman retries a request, and how long an answer may take. The allowed time is
  /// `gracePeriod`, plus one second for every 512 bytes received, and at most `maximum`. Even a
  /// dial-up connection is about ten times faster.
  public record TimeLimit(Duration gracePeriod, Duration maximum) {
    private static final long MIN_BYTES_PER_SECOND = 512;

    /// The maximum is long enough for the largest index pages on a slow connection.
    public static final TimeLimit INDEX_PAGE =
        new TimeLimit(Duration.ofMinutes(2), Duration.ofMinutes(15));

    public static final TimeLimit FILE_DOWNLOAD =
        new TimeLimit(Duration.ofMinutes(2), Duration.ofDays(1));

    public boolean allows(HostWait wait) {
      return allows(wait.elapsed(), wait.receivedBytes());
    }

    public boolean allows(Duration elapsed, long receivedBytes) {
      return elapsed.compareTo(maximum) <= 0
          && elapsed.compareTo(gracePeriod.plusSeconds(receivedBytes / MIN_BYTES_PER_SECOND)) <= 0;
    }
  }

  private final URI url;
  private final InputStream in;
  private final Runnable abort;
  private final TimeLimit timeLimit;
  private final HostWait wait;

  /// How long the request had taken when this answer began. A late answer is not a slow download.
  private final Duration delay;

  /// Wraps the body of an HTTP response.
  ///
  /// @param abort cancels the download if it is still in progress; called by [#close]
  ResponseBodyStream(InputStream in, Runnable abort, URI url, TimeLimit timeLimit, HostWait wait) {
    this.wait = wait;
    this.delay = wait.elapsed();
    this.in = in;
    this.abort = abort;
    this.url = url;
    this.timeLimit = timeLimit;
  }

  /// Reads from the response body, and throws if the download is too slow. Unlike a socket timeout,
  /// this error is not retried, because another attempt would be just as slow.
  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    wait.addReceivedBytes(Math.max(0, count));
    if (!timeLimit.allows(wait.elapsed().minus(delay), wait.receivedBytes())) {
      throw NetworkErrorClassifier.requestError(
          url,
          "the download is too slow: "
              + wait.receivedBytes()
              + " bytes in "
              + wait.elapsed().toMinutes()
              + " minutes",
          Hint.of("check your network connection, or try again later"));
    }
    return count;
  }

  /// Aborts the HTTP request instead of closing the underlying stream. Closing that stream would
  /// make HttpClient download the rest of the body.
  @Override
  public void close() {
    abort.run();
  }
}
