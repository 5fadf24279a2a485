package org.asaman.host.concurrent;

import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;

/// One request to an index or a code host, with all its retries and redirects. Its clock serves the
/// request's time limit, and the progress display names the hosts that keep asaman waiting.
public final class HostWait implements AutoCloseable {

  private static final Set<HostWait> ACTIVE = ConcurrentHashMap.newKeySet();

  private final String host;
  private final long startNanos = System.nanoTime();
  private long receivedBytes;

  private HostWait(String host) {
    this.host = host;
  }

  /// Starts the clock for a request.
  ///
  /// @param host the server's name, without credentials
  public static HostWait begin(String host) {
    HostWait wait = new HostWait(host);
    ACTIVE.add(wait);
    return wait;
  }

  /// Returns the longest current wait for each host, if it has lasted at least `minimum`.
  public static SortedMap<String, Duration> listLong(Duration minimum) {
    SortedMap<String, Duration> waits = new TreeMap<>();
    for (HostWait wait : ACTIVE) {
      if (wait.elapsed().compareTo(minimum) >= 0) {
        waits.merge(wait.host, wait.elapsed(), BinaryOperator.maxBy(Comparator.naturalOrder()));
      }
    }
    return waits;
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  public void addReceivedBytes(int count) {
    receivedBytes += count;
  }

  public long receivedBytes() {
    return receivedBytes;
  }

  @Override
  public void close() {
    ACTIVE.remove(this);
  }
}
