package org.asaman.formats.problem;

import java.io.IOException;
import java.io.UncheckedIOException;

/// An error in this machine's setup or state, such as a full disk, that aborts the whole run.
///
/// Deliberately not an [AsamanException]: those are caught and blamed on the package being
/// processed.
public final class MachineSetupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The system's words for a lack of disk space, memory or file handles.
  public static final String EXHAUSTED_REGEX =
      "No space left on device|Disk quota exceeded|Too many open files|Cannot allocate memory";

  private final AsamanException error;

  public MachineSetupException(AsamanException error) {
    super(error.getMessage(), error);
    this.error = error;
  }

  /// Aborts the run if `error` or one of its causes is a lack of disk space, memory or file
  /// handles. Call this before you take an error for a fact about a package or a server.
  public static void throwIfExhausted(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException ioError
          && ProblemFormatter.describe(ioError).matches(EXHAUSTED_REGEX)) {
        throw new MachineSetupException(
            error instanceof AsamanException known && known.problem() instanceof Problem.BadFile
                ? known
                : AsamanException.badFile(new UncheckedIOException(ioError)));
      }
    }
  }

  public AsamanException error() {
    return error;
  }
}
