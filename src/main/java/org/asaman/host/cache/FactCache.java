package org.asaman.host.cache;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.concurrent.Lazy;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/// Keeps what a check has found out, under the digest of its inputs and of asaman's own code. A
/// fact must follow from these inputs alone. So it is never a verdict, which depends on settings,
/// nor the answer of an index or a code host.
///
/// @param store empty to keep nothing
public record FactCache(Optional<DiskCacheStore> store) {
  public static final FactCache NONE = new FactCache(Optional.empty());

  /// Escapes all characters beyond ASCII, because a Python string literal can contain a lone
  /// surrogate, which UTF-8 cannot encode.
  private static final Supplier<ObjectWriter> WRITER =
      new Lazy<>(() -> JsonMapper.shared().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII));

  /// Returns a fact, and calls `finder` only if it is not cached.
  ///
  /// @param type a record of lists, maps and plain values, which also says what kind of fact it is
  /// @param inputs values whose text identifies them, such as digests
  public <T extends Record> T get(Class<T> type, List<?> inputs, Supplier<T> finder) {
    return find(type, inputs).orElseGet(() -> put(inputs, finder.get()));
  }

  public <T extends Record> Optional<T> find(Class<T> type, List<?> inputs) {
    return store.flatMap(cache -> JsonCache.find(cache, toKey(cache, type, inputs), type));
  }

  public <T extends Record> T put(List<?> inputs, T fact) {
    store.ifPresent(cache ->
        cache.putValue(
            toKey(cache, fact.getClass(), inputs), WRITER.get().writeValueAsBytes(fact)));
    return fact;
  }

  private static Digest toKey(DiskCacheStore store, Class<?> type, List<?> inputs) {
    StringBuilder key = new StringBuilder(type.getName()).append(' ').append(store.ownCode.get());
    inputs.stream()
        .map(Object::toString)
        .forEach(input -> key.append('\n').append(input.length()).append(':').append(input));
    return Digest.ofUtf8(key.toString());
  }

  /// Returns the digest of asaman's jar, or of the run-time image that has its classes. Only tests
  /// load them from a folder.
  static String identifyOwnCode(DiskCacheStore store) {
    URI source =
        URI.create(FactCache.class.getProtectionDomain().getCodeSource().getLocation().toString());
    Path code =
        source.getScheme().equals("jrt")
            ? Path.of(System.getProperty("java.home"), "lib", "modules")
            : Path.of(source);
    return Files.isDirectory(code)
        ? code.toString()
        : ExceptionTranslator.read(
                code, () -> FileDependentResultCache.backedBy(store).digest(code))
            .hash();
  }
}
