package org.asaman.engine.host.cache;

import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Small records in the cache.
public final class JsonCache {
  private JsonCache() {}

  public static <T> Optional<T> find(CacheStore store, Digest key, Class<T> type) {
    try {
      return store.cached(key).map(bytes -> JsonMapper.shared().readValue(bytes, type));
    } catch (JacksonException _) {
      return Optional.empty(); // another version of asaman wrote it
    }
  }

  public static <T> T keep(CacheStore store, Digest key, T value) {
    store.cache(key, JsonMapper.shared().writeValueAsBytes(value));
    return value;
  }

  public static <T> T get(CacheStore store, Digest key, Class<T> type, Supplier<T> maker) {
    return find(store, key, type).orElseGet(() -> keep(store, key, maker.get()));
  }
}
