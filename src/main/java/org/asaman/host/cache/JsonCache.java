package org.asaman.host.cache;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Stores small objects in the cache as JSON.
public final class JsonCache {
  private JsonCache() {}

  public static <T> Optional<T> find(DiskCacheStore store, Digest key, Class<T> type) {
    try {
      return store.findValue(key).map(bytes -> JsonMapper.shared().readValue(bytes, type));
    } catch (JacksonException _) {
      // Treat unreadable JSON as a cache miss. Another version of asaman probably wrote it.
      return Optional.empty();
    }
  }

  public static <T> T put(DiskCacheStore store, Digest key, T value) {
    store.putValue(key, JsonMapper.shared().writeValueAsBytes(value));
    return value;
  }

  public static <T> T getOrCompute(
      DiskCacheStore store, Digest key, Class<T> type, Supplier<T> supplier) {
    return find(store, key, type).orElseGet(() -> put(store, key, supplier.get()));
  }
}
