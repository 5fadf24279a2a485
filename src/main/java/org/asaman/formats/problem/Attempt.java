package org.asaman.formats.problem;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.commons.io.function.IOSupplier;

/// Runs one step, and turns its exception into an error for the user or into an empty result.
public final class Attempt {
  private Attempt() {}

  /// Returns what `reader` reads from a file, or throws that the file cannot be read.
  public static <T> T read(Object file, IOSupplier<T> reader) {
    try {
      return reader.get();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Empty if `parser` throws an [IllegalArgumentException].
  public static <T> Optional<T> parse(Supplier<T> parser) {
    try {
      return Optional.of(parser.get());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
