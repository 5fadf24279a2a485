package org.asaman.engine.index.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import org.asaman.formats.archive.BulkReadInputStream;
import org.asaman.formats.problem.Hint;

/// An HTTP response body that fails if the server sends it too slowly.
public final class ResponseBodyStream extends BulkReadInputStream {

  /// Limits how long a download may take. The allowed time is `gracePeriod`, plus one second for
  /// every `minBytesPerSecond` bytes received.
  public record TimeLimit(Duration gracePeriod, long minBytesPerSecond) {
    /// A fixed limit that is long enough for the largest index pages on a slow connection.
    public static final TimeLimit INDEX_PAGE =
        new TimeLimit(Duration.ofMinutes(15), Long.MAX_VALUE);

    /// After a two-minute grace period, a file download must average 512 bytes per second. Even a
    /// dial-up connection is about ten times faster.
    public static final TimeLimit FILE_DOWNLOAD = new TimeLimit(Duration.ofMinutes(2), 512);

    public boolean allows(Duration elapsed, long bytesRead) {
      return elapsed.compareTo(gracePeriod.plusSeconds(bytesRead / minBytesPerSecond)) <= 0;
    }
  }

  private final URI url;
  private final InputStream in;
  private final Runnable abort;
  private final TimeLimit timeLimit;
  private final long startNanos = System.nanoTime();
  private long bytesRead;

  /// Wraps the body of an HTTP response.
  ///
  /// @param abort cancels the download if it is still in progress; called by [#close]
  ResponseBodyStream(InputStream in, Runnable abort, URI url, TimeLimit timeLimit) {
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
    bytesRead += Math.max(0, count);
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    if (!timeLimit.allows(elapsed, bytesRead)) {
      throw NetworkErrorClassifier.requestError(
          url,
          "the download is too slow: "
              + bytesRead
              + " bytes in "
              + elapsed.toMinutes()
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
