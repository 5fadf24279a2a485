package org.asaman.engine.index.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import org.asaman.formats.archive.BulkInputStream;

/// What a server sends; given up when it comes too slowly.
public final class ResponseBodyStream extends BulkInputStream {

  /// How long an answer may take: some time for any, and more for each byte that came.
  public record Pace(Duration start, long bytesPerSecond) {
    /// Enough for the largest pages over a slow line.
    public static final Pace OF_PAGE = new Pace(Duration.ofMinutes(15), Long.MAX_VALUE);

    /// A tenth of what the slowest lines do.
    public static final Pace OF_FILE = new Pace(Duration.ofMinutes(2), 512);

    public boolean isKept(Duration passed, long bytes) {
      return passed.compareTo(start.plusSeconds(bytes / bytesPerSecond)) <= 0;
    }
  }

  private final URI url;
  private final InputStream in;
  private final Runnable abort;
  private final Pace pace;
  private final long begin = System.nanoTime();
  private long bytes;

  /// @param abort closes the connection, unless all was read
  ResponseBodyStream(InputStream in, Runnable abort, URI url, Pace pace) {
    this.in = in;
    this.abort = abort;
    this.url = url;
    this.pace = pace;
  }

  /// Another try would be as slow, so none follows; a silent server may answer the next one.
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = in.read(target, offset, length);
    bytes += Math.max(0, count);
    Duration passed = Duration.ofNanos(System.nanoTime() - begin);
    if (!pace.isKept(passed, bytes)) {
      throw NetworkErrors.failed(
          url,
          "sends too slowly: " + bytes + " bytes in " + passed.toMinutes() + " minutes",
          "try again later");
    }
    return count;
  }

  /// Closing the client's own stream would read all the rest.
  @Override
  public void close() {
    abort.run();
  }
}
