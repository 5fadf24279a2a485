package org.asaman.formats.toml;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.digest.Digest;

/// Keeps the parsed form of long TOML texts, such as lock files, under the hash of the text. So a
/// machine parses each version of a lock once.
public final class ParsedTomlCache {
  /// A shorter text is parsed faster than it is looked up.
  private static final int MIN_LENGTH = 8000;

  private static final ScopedValue<ParsedTomlCache> CURRENT = ScopedValue.newInstance();

  private final String parser;
  private final Function<Digest, Optional<byte[]>> finder;
  private final BiConsumer<Digest, byte[]> saver;
  private final Map<Digest, TomlNode> documents = new ConcurrentHashMap<>();

  /// @param parser asaman's version, because another version may parse differently
  public ParsedTomlCache(
      String parser, Function<Digest, Optional<byte[]>> finder, BiConsumer<Digest, byte[]> saver) {
    this.parser = parser;
    this.finder = finder;
    this.saver = saver;
  }

  /// Calls `command`. The texts that this thread parses meanwhile use the cache.
  public <T, X extends Throwable> T run(ScopedValue.CallableOp<T, X> command) throws X {
    return ScopedValue.where(CURRENT, this).call(command);
  }

  /// Returns the cached form of `text`, or else calls `parser`. Errors are not cached.
  static TomlNode get(String text, Supplier<TomlNode> parser) {
    return CURRENT.isBound() && text.length() >= MIN_LENGTH
        ? CURRENT.get().findOrParse(text, parser)
        : parser.get();
  }

  private TomlNode findOrParse(String text, Supplier<TomlNode> parse) {
    return documents.computeIfAbsent(
        Digest.ofLines("parsed TOML 1", parser, text),
        key ->
            finder
                .apply(key)
                .map(bytes -> TomlNode.read(ByteBuffer.wrap(bytes)))
                .orElseGet(() -> save(key, parse.get())));
  }

  private TomlNode save(Digest key, TomlNode document) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Uncheck.run(() -> document.write(new DataOutputStream(bytes)));
    saver.accept(key, bytes.toByteArray());
    return document;
  }
}
