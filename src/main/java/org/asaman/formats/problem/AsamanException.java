package org.asaman.formats.problem;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Carries a [Problem] that the user can mend.
///
/// Other exceptions than this and [SetupException] are bugs, and end the program with exit code 70.
public final class AsamanException extends RuntimeException {
  /// What helps, whatever was read or written.
  private static final Map<String, String> REMEDIES =
      Map.of(
          "No space left on device",
          "free some space there; asaman cache --unused 7 removes old results",
          "Disk quota exceeded",
          "free some space there; asaman cache --unused 7 removes old results",
          "Too many open files",
          "allow more open files with ulimit -n");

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

  /// A file or folder that cannot be read, and why.
  public static AsamanException unreadable(Object file, IOException cause) {
    return badFile(file, "cannot be read", cause, "");
  }

  /// A file or folder of which something failed, and why.
  public static AsamanException badFile(Object file, String what, IOException cause, String hint) {
    String why = ProblemFormatter.why(cause);
    return new AsamanException(
        new Problem.BadFile(
            file.toString(), what + " (" + why + ")", REMEDIES.getOrDefault(why, hint)),
        cause);
  }

  /// What failed where no code expects that it does, such as on a full disk.
  public static AsamanException badFile(UncheckedIOException unexpected) {
    IOException cause = Objects.requireNonNull(unexpected.getCause());
    String file = cause instanceof FileSystemException of ? of.getFile() : null;
    return badFile(file == null ? "a file" : file, "cannot be read or written", cause, "");
  }

  /// A file or folder that cannot be used as what it was named for.
  public static AsamanException badFile(Object file, String what, String hint) {
    return new AsamanException(new Problem.BadFile(file.toString(), what, hint));
  }

  /// An archive that is refused. `member` is empty if the fault is not in one member.
  public static AsamanException badArchive(Object archive, String member, String what) {
    return new AsamanException(new Problem.BadArchive(archive.toString(), member, what));
  }

  /// A wheel that is rejected as a whole.
  public static AsamanException badWheel(Object wheel, String what) {
    return new AsamanException(new Problem.BadWheel(wheel.toString(), "", what));
  }

  /// A generated file or folder that is not up to date.
  public static AsamanException outdated(
      Object file, String what, List<String> differences, String hint) {
    return new AsamanException(new Problem.Outdated(file.toString(), what, differences, hint));
  }

  public static AsamanException notFound(String what, String where, String hint) {
    return new AsamanException(new Problem.NotFound(what, where, hint));
  }

  public static AsamanException staleLock(PinFile lock, String what) {
    return new AsamanException(new Problem.StaleLock(lock, what, ""));
  }

  /// The same for another package that waited for the same build requirements.
  public AsamanException about(String subject) {
    return problem instanceof Problem.Unresolved u && !u.subject().equals(subject)
        ? new AsamanException(
            new Problem.Unresolved(subject, u.detail(), u.hint(), u.unreached()), this)
        : this;
  }

  /// Refuses a command line if it does not fit.
  public static void refuseIf(boolean unfit, String what, String hint) {
    if (unfit) {
      throw new AsamanException(new Problem.Usage(what, hint));
    }
  }

  /// Throws the problems together if there are any; a single one is thrown as itself.
  public static void throwIfAny(List<Problem> problems) {
    if (problems.size() == 1) {
      throw new AsamanException(problems.getFirst());
    }
    if (!problems.isEmpty()) {
      throw new AsamanException(new Problem.Several(problems));
    }
  }

  public Problem problem() {
    return problem;
  }

  /// An error in the command line.
  public static AsamanException usage(String what, String hint) {
    return new AsamanException(new Problem.Usage(what, hint));
  }
}
