package org.asaman.host.concurrent;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Provides one lock per key, so that threads working on different keys do not block each other.
public final class PerKeyMutex<K> {
  private final Map<K, ReentrantLock> locks = new ConcurrentHashMap<>();

  public ReentrantLock forKey(K key) {
    return locks.computeIfAbsent(key, _ -> new ReentrantLock());
  }
}
