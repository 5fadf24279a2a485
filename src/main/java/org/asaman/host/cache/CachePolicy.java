package org.asaman.host.cache;

/// Controls whether an operation may return a cached result.
public enum CachePolicy {
  /// Returns the cached result, if there is one.
  USE,
  /// Ignores the cached result, and computes a new one.
  REFRESH
}
