package org.asaman.engine.build.check;

import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.formats.digest.Digest;

/// Remembers in the cache which built wheels could not be compared with their published wheels
/// because the index was unavailable, so that a later sync compares them.
public record PostponedComparisons(DiskCacheStore store) {
  /// Retries are limited, so that a wheel that the index lists but never serves does not slow every
  /// sync.
  private static final int MAX_RETRIES = 3;

  /// Stores whether the wheel still has to be compared. The first postponement allows
  /// [#MAX_RETRIES] retries, and later ones do not reset that count.
  void update(Digest wheel, boolean isPostponed) {
    if (isPostponed ? store.findValue(key(wheel)).isEmpty() : isPending(wheel)) {
      JsonCache.put(store, key(wheel), isPostponed ? MAX_RETRIES : 0);
    }
  }

  public boolean isPending(Digest wheel) {
    return retriesLeft(wheel) > 0;
  }

  public void countRetry(Digest wheel) {
    JsonCache.put(store, key(wheel), retriesLeft(wheel) - 1);
  }

  private int retriesLeft(Digest wheel) {
    return JsonCache.find(store, key(wheel), Integer.class).orElse(0);
  }

  private static Digest key(Digest wheel) {
    return Digest.ofLines("postponed comparison 1", wheel.toString());
  }
}
