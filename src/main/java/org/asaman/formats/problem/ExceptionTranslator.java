package org.asaman.formats.problem;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.io.function.IOFunction;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.IOSupplier;

/// Runs one step, and turns its exception into an error for the user or into an empty result.
public final class ExceptionTranslator {
  private ExceptionTranslator() {}

  /// Returns what `reader` reads from a file, or throws that the file cannot be read.
  public static <T> T read(Object file, IOSupplier<T> reader) {
    try {
      return reader.get();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Opens a file, returns what `reader` reads from it, and closes it.
  public static <T> T read(
      Object file, IOSupplier<InputStream> opener, IOFunction<InputStream, T> reader) {
    try (InputStream in = opener.get()) {
      return reader.apply(in);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Returns what `parser` gives, or throws the error for the message of its
  /// [IllegalArgumentException].
  public static <T> T parse(Supplier<T> parser, Function<String, AsamanException> error) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw error.apply(String.valueOf(e.getMessage()));
    }
  }

  /// Parses a value of the command line, or throws a usage error that starts with `prefix`.
  public static <T> T parseArgument(Supplier<T> parser, String prefix, String hint) {
    return parse(parser, reason -> AsamanException.usage(prefix + reason, hint));
  }

  /// Returns what `step` finds, or empty if it throws an [AsamanException].
  public static <T> Optional<T> find(Supplier<Optional<T>> step) {
    try {
      return step.get();
    } catch (AsamanException _) {
      return Optional.empty();
    }
  }

  /// Returns the result of `step`, or empty if it throws an [AsamanException].
  public static <T> Optional<T> get(Supplier<T> step) {
    return find(() -> Optional.of(step.get()));
  }

  /// Empty if `parser` throws an [IllegalArgumentException].
  public static <T> Optional<T> parse(Supplier<T> parser) {
    try {
      return Optional.of(parser.get());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Empty if `reader` throws an [IOException].
  public static <T> Optional<T> orEmpty(IOSupplier<T> reader) {
    try {
      return Optional.of(reader.get());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Runs a step that may fail with an [IOException] without harm.
  public static void quietly(IORunnable step) {
    try {
      step.run();
    } catch (IOException _) {
      // Each caller says why that does no harm.
    }
  }

  /// Runs `writer`, or throws that the file cannot be written.
  public static void write(Object file, String hint, IORunnable writer) {
    try {
      writer.run();
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, hint);
    }
  }
}
