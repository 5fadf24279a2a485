package org.asaman.engine.host.concurrent;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// A lock for each key, so that threads wait only for those that work on the same thing.
public final class KeyedLocks<K> {
  private final Map<K, ReentrantLock> locks = new ConcurrentHashMap<>();

  public ReentrantLock of(K key) {
    return locks.computeIfAbsent(key, _ -> new ReentrantLock());
  }
}
