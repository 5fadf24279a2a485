package org.asaman.formats.applock;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/// Computes the hash that Poetry, PDM and Pipenv store in a lock to notice a change of its
/// manifest. Each hashes a part of the manifest, as Python's `json.dumps` writes it with sorted
/// keys.
enum ManifestHash {
  SPACED(", ", ": "),
  COMPACT(",", ":");

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .build();

  private final String itemSeparator;
  private final String keySeparator;

  ManifestHash(String itemSeparator, String keySeparator) {
    this.itemSeparator = itemSeparator;
    this.keySeparator = keySeparator;
  }

  /// Returns the SHA-256 in hex.
  String of(Map<String, ?> content) {
    return Digest.ofUtf8(toJson(content)).hash();
  }

  private String toJson(@Nullable Object value) {
    return switch (value) {
      case Map<?, ?> map ->
          new TreeMap<Object, @Nullable Object>(map)
              .entrySet().stream()
                  .map(entry -> toJson(entry.getKey()) + keySeparator + toJson(entry.getValue()))
                  .collect(Collectors.joining(itemSeparator, "{", "}"));
      case List<?> list ->
          list.stream().map(this::toJson).collect(Collectors.joining(itemSeparator, "[", "]"));
      case null, default -> JSON.writeValueAsString(value);
    };
  }
}
