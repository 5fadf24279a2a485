package org.asaman.formats.problem;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// An error that the user can fix, described by a [Problem].
///
/// Any exception other than this one and [MachineSetupException] is a bug, and ends the program
/// with exit code 70.
public final class AsamanException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Problem problem;

  public AsamanException(Problem problem) {
    super(ProblemFormatter.oneLine(problem));
    this.problem = problem;
  }

  public AsamanException(Problem problem, Throwable cause) {
    super(ProblemFormatter.oneLine(problem), cause);
    this.problem = problem;
  }

  public static AsamanException unreadable(Object file, IOException cause) {
    return badFile(file, "cannot be read", cause);
  }

  /// Returns the error for a failed file operation, with the reason from `cause`.
  public static AsamanException badFile(
      Object file, String message, IOException cause, Hint... hints) {
    String reason = ProblemFormatter.describe(cause);
    return new AsamanException(
        new Problem.BadFile(
            file.toString(),
            Message.of(message).withCause(reason).withHints(fileErrorHints(reason, hints)),
            ProblemReportWording.fileError(message, reason, hints)),
        cause);
  }

  /// Returns an error whose wording in reports must not change. See [Problem.BadFile].
  public static AsamanException badFile(Object file, Message message, Message reportMessage) {
    return new AsamanException(new Problem.BadFile(file.toString(), message, reportMessage));
  }

  /// Converts an unexpected I/O failure, such as a full disk, to a user-facing error.
  public static AsamanException badFile(UncheckedIOException exception) {
    IOException cause = Objects.requireNonNull(exception.getCause());
    String file = cause instanceof FileSystemException fileError ? fileError.getFile() : null;
    return badFile(file == null ? "a file" : file, "cannot be read or written", cause);
  }

  /// Returns an error about a file or folder, displayed as `FILE: MESSAGE`.
  public static AsamanException badFile(Object file, Message message) {
    return new AsamanException(new Problem.BadFile(file.toString(), message));
  }

  public static AsamanException badFile(Object file, String message, Hint... hints) {
    return badFile(file, Message.of(message, hints));
  }

  /// Advice for a system-wide error, such as a full disk, replaces the caller's hints.
  private static List<Hint> fileErrorHints(String reason, Hint... hints) {
    return switch (reason) {
      case "No space left on device", "Disk quota exceeded" ->
          List.of(
              Hint.of("free some space on that disk"),
              Hint.command(
                  "to delete cache entries unused for 7 days, run",
                  "asaman",
                  "cache",
                  "--unused",
                  7));
      case "Too many open files" -> List.of(Hint.of("allow more open files with `ulimit -n`"));
      default ->
          hints.length == 0
              ? List.of(Hint.of("check the path and its permissions"))
              : List.of(hints);
    };
  }

  /// Returns the error for a rejected archive. `member` is the offending entry, or empty if the
  /// whole archive is invalid.
  public static AsamanException badArchive(Object archive, String member, String message) {
    return new AsamanException(new Problem.BadArchive(archive.toString(), member, message));
  }

  public static AsamanException badArchive(
      Object archive, String member, String message, Message explanation) {
    return new AsamanException(
        new Problem.BadArchive(archive.toString(), member, message, Optional.of(explanation)));
  }

  public static AsamanException badTool(String tool, Message message) {
    return new AsamanException(new Problem.BadTool(tool, message));
  }

  public static AsamanException badTool(String tool, Message message, Throwable cause) {
    return new AsamanException(new Problem.BadTool(tool, message), cause);
  }

  /// Returns the error for a generated file or folder that is out of date.
  public static AsamanException outdated(
      Object file, String message, List<String> differences, Hint... hints) {
    return new AsamanException(new Problem.Outdated(file.toString(), message, differences, hints));
  }

  public static AsamanException notFound(String description, String location, Hint... hints) {
    return new AsamanException(new Problem.NotFound(description, location, hints));
  }

  public static AsamanException notFound(
      CodedReason reason, String description, String location, Hint... hints) {
    return new AsamanException(
        new Problem.NotFound(description, location, hints).withReason(reason));
  }

  public static AsamanException staleLock(PinnedBuildInputsFile lock, String message) {
    return staleLock(lock, message, "");
  }

  public static AsamanException staleLock(
      PinnedBuildInputsFile lock, String message, String projectToUpgrade) {
    return new AsamanException(new Problem.StaleLock(lock, message, projectToUpgrade));
  }

  /// If this error is about installing build tools, returns a copy that names the given package.
  /// Otherwise returns this error unchanged.
  ///
  /// Packages can share build tools, so one failed installation may be reported for several
  /// packages.
  public AsamanException forPackage(String subject) {
    return problem instanceof Problem.UnresolvedBuildRequirements failure
            && !failure.subject().equals(subject)
        ? new AsamanException(
            new Problem.UnresolvedBuildRequirements(
                subject, failure.resolverOutput(), failure.hints(), failure.indexUnreachable()),
            this)
        : this;
  }

  /// Throws a command-line usage error if `condition` is true.
  public static void throwUsageIf(boolean condition, String message, Hint... hints) {
    if (condition) {
      throw new AsamanException(new Problem.Usage(message, hints));
    }
  }

  /// Throws one exception that reports all `problems`. Does nothing if the list is empty.
  public static void throwIfAny(List<Problem> problems) {
    if (problems.size() == 1) {
      throw new AsamanException(problems.getFirst());
    }
    if (!problems.isEmpty()) {
      throw new AsamanException(new Problem.Multiple(problems));
    }
  }

  public Problem problem() {
    return problem;
  }

  /// Throws this exception again if a retry may succeed, as after a network error. Such a failure
  /// must not be saved as a fact about a package.
  public void rethrowIfTransient() {
    MachineSetupException.throwIfExhausted(this);
    if (problem.isTransient()) {
      throw this;
    }
  }

  /// Returns the error for an invalid command line.
  public static AsamanException usage(Message message) {
    return new AsamanException(new Problem.Usage(message));
  }

  public static AsamanException usage(Message message, Throwable cause) {
    return new AsamanException(new Problem.Usage(message), cause);
  }

  public static AsamanException usage(String message, Hint... hints) {
    return usage(Message.of(message, hints));
  }
}
