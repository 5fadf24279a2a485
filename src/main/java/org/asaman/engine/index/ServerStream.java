package org.asaman.engine.index;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// What a server sends; given up when nothing comes for too long, or all of it comes too slowly.
final class ServerStream extends FilterInputStream {

  /// How long an answer may take: some time for any, and more for each byte that came.
  record Pace(Duration start, long bytesPerSecond) {
    /// Enough for the largest pages over a slow line.
    static final Pace OF_PAGE = new Pace(Duration.ofMinutes(15), Long.MAX_VALUE);

    /// A tenth of what the slowest lines do.
    static final Pace OF_FILE = new Pace(Duration.ofMinutes(2), 512);

    boolean isKept(Duration passed, long bytes) {
      return passed.compareTo(start.plusSeconds(bytes / bytesPerSecond)) <= 0;
    }
  }

  private final URI url;
  private final Duration longestSilence;
  private final Pace pace;
  private final long begin = System.nanoTime();
  private long bytes;

  ServerStream(InputStream in, URI url, Duration longestSilence, Pace pace) {
    super(in);
    this.url = url;
    this.longestSilence = longestSilence;
    this.pace = pace;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /// Another try would be as slow, so none follows; a silent server may answer the next one.
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count =
        in.available() > 0
            ? in.read(target, offset, length)
            : readUnlessSilent(target, offset, length);
    bytes += Math.max(0, count);
    Duration passed = Duration.ofNanos(System.nanoTime() - begin);
    if (!pace.isKept(passed, bytes)) {
      throw Transport.failed(
          url,
          "sends too slowly: " + bytes + " bytes in " + passed.toMinutes() + " minutes",
          "try again later");
    }
    return count;
  }

  /// The platform's stream waits for ever, but not when it is closed meanwhile.
  private int readUnlessSilent(byte[] target, int offset, int length) throws IOException {
    CompletableFuture<Boolean> answered =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(false, longestSilence.toMillis(), TimeUnit.MILLISECONDS);
    CompletableFuture<Void> _ = answered.thenAccept(this::closeUnless);
    try {
      return in.read(target, offset, length);
    } catch (IOException e) {
      if (answered.getNow(true)) {
        throw e;
      }
      throw new HttpTimeoutException("sends nothing for " + longestSilence.toSeconds() + " s");
    } finally {
      boolean _ = answered.complete(true);
    }
  }

  private void closeUnless(boolean answered) {
    if (!answered) {
      try {
        in.close();
      } catch (IOException _) {
        // The read that waits fails, and says so.
      }
    }
  }
}
