package org.asaman.formats.problem;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.io.function.IOFunction;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.IOSupplier;

/// Runs an operation and converts its exception to a user-facing error or an empty result.
public final class ExceptionTranslator {
  private ExceptionTranslator() {}

  /// Returns the result of `reader`, converting an [IOException] to a "cannot be read" error for
  /// `file`.
  public static <T> T read(Object file, IOSupplier<T> reader) {
    try {
      return reader.get();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Opens a stream, applies `reader` and closes the stream. Converts an [IOException] to a "cannot
  /// be read" error for `file`.
  public static <T> T read(
      Object file, IOSupplier<InputStream> opener, IOFunction<InputStream, T> reader) {
    try (InputStream in = opener.get()) {
      return reader.apply(in);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Returns the result of `parser`. If it throws an [IllegalArgumentException], passes the message
  /// to `errorFactory` and throws the resulting error.
  public static <T> T parse(Supplier<T> parser, Function<String, AsamanException> errorFactory) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw errorFactory.apply(String.valueOf(e.getMessage()));
    }
  }

  /// Parses a command-line argument, or throws a usage error that starts with `prefix`.
  public static <T> T parseArgument(Supplier<T> parser, String prefix, Hint... hints) {
    return parse(parser, reason -> AsamanException.usage(prefix + reason, hints));
  }

  /// Returns the optional result of `operation`, or empty if it throws an [AsamanException]. A full
  /// disk still aborts the run.
  public static <T> Optional<T> tryFind(Supplier<Optional<T>> operation) {
    try {
      return operation.get();
    } catch (AsamanException e) {
      MachineSetupException.throwIfExhausted(e);
      return Optional.empty();
    }
  }

  /// Like [#tryGet], but rethrows an error that a retry may fix. Use this where an empty result
  /// means that something does not exist, or is invalid.
  public static <T> Optional<T> tryGetUnlessTransient(Supplier<T> operation) {
    try {
      return Optional.of(operation.get());
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return Optional.empty();
    }
  }

  /// Returns the result of `operation`, or empty if it throws an [AsamanException].
  public static <T> Optional<T> tryGet(Supplier<T> operation) {
    return tryFind(() -> Optional.of(operation.get()));
  }

  /// Returns the result of `parser`, or empty if it throws an [IllegalArgumentException].
  public static <T> Optional<T> tryParse(Supplier<T> parser) {
    try {
      return Optional.of(parser.get());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns the result of `reader`, or empty if it throws an [IOException].
  public static <T> Optional<T> tryRead(IOSupplier<T> reader) {
    try {
      return Optional.of(reader.get());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Runs a best-effort operation, ignoring any [IOException].
  public static void runQuietly(IORunnable operation) {
    try {
      operation.run();
    } catch (IOException _) {
      // Each caller documents why the failure is safe to ignore.
    }
  }

  /// Runs `writer`, converting an [IOException] to a "cannot be written" error for `file`.
  public static void write(Object file, Hint hint, IORunnable writer) {
    write(file, writer, hint);
  }

  public static void write(Object file, IORunnable writer, Hint... hints) {
    try {
      writer.run();
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, hints);
    }
  }
}
