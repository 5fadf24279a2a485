package org.asaman.formats.problem;

import java.util.List;
import java.util.Optional;

/// Something that went wrong, as data: [ProblemFormatter] makes the lines of it.
///
/// Every case says what, where and what to do. Texts are fragments without a full stop; `hint` may
/// be empty.
public sealed interface Problem {

  /// A package that this program has not enough memory for.
  static Problem tooLarge(String subject) {
    return new BuildFailed(
        subject,
        "is too large to read into memory",
        List.of(),
        "",
        "do not use it: normal packages are not");
  }

  /// Whether it says nothing of a package: at another time, the same may go well.
  default boolean mayPass() {
    return switch (this) {
      case IndexFailed _, RemoteFailed _, BadTool _, BadFile _ -> true;
      case Unresolved unresolved -> unresolved.unreached();
      case ForBuild needed -> needed.problem().mayPass();
      case Located located -> located.problem().mayPass();
      default -> false;
    };
  }

  /// The problem itself, without the line or the build that led to it.
  default Problem innermost() {
    return switch (this) {
      case ForBuild needed -> needed.problem().innermost();
      case Located located -> located.problem().innermost();
      default -> this;
    };
  }

  /// A command line that does not fit: exit code 2.
  record Usage(String what, String hint) implements Problem {}

  /// A place in a file that cannot be used. Line and column count from 1; 0 means the line or the
  /// file as a whole.
  record BadPlace(String file, int line, int column, String what, String hint) implements Problem {}

  /// A file or folder that cannot be read, written or used as what it was named for.
  record BadFile(String path, String what, String hint) implements Problem {}

  /// An archive that is refused; `member` is the offending member's name, or empty for the archive
  /// as a whole.
  record BadArchive(String archive, String member, String what) implements Problem {}

  /// A wheel that is refused; `member` as in [BadArchive].
  record BadWheel(String wheel, String member, String what) implements Problem {}

  /// A file whose bytes are not those that were promised. Hashes are `algorithm:hex`.
  record HashMismatch(String file, List<String> expected, String actual) implements Problem {}

  /// An index that does not answer, refuses or answers nonsense. No credentials may be part of
  /// `url`.
  record IndexFailed(String url, String what, String hint) implements Problem {}

  /// A remote execution server that does not answer, refuses or answers nonsense.
  record RemoteFailed(String server, String what, String hint) implements Problem {}

  /// A project, version or file that no index has, or none that fits what was asked.
  ///
  /// @param ofSdist whether the release is there, and has no sdist that may be used
  record NotFound(String what, String where, String hint, boolean ofSdist) implements Problem {
    /// What is missing where a release has only wheels.
    public static final String SDIST = "source distribution";

    public NotFound(String what, String where, String hint) {
      this(what, where, hint, /* ofSdist= */ false);
    }

    public static NotFound sdistOf(String release, String where, String hint) {
      return new NotFound(SDIST + " of " + release, where, hint, /* ofSdist= */ true);
    }
  }

  /// A project that its index has locked as unsafe (PEP 792). The reason may be empty.
  record Quarantined(String project, String reason) implements Problem {}

  /// An interpreter that cannot be used.
  record BadInterpreter(String path, String what, String hint) implements Problem {}

  /// A program that asaman needs and that is missing or fails.
  record BadTool(String tool, String what, String hint) implements Problem {}

  /// Build requirements that could not be resolved or installed; `detail` holds the resolver's own
  /// lines.
  ///
  /// @param unreached whether that is because no index answered
  record Unresolved(String subject, List<String> detail, String hint, boolean unreached)
      implements Problem {
    public Unresolved(String subject, List<String> detail, String hint) {
      this(subject, detail, hint, /* unreached= */ false);
    }
  }

  /// A build lock that does not fit what is asked, or the source. `what` says what changed;
  /// `upgrade` is the one project to lock again, or empty.
  record StaleLock(PinFile lock, String what, String upgrade) implements Problem {}

  /// A pin that the source, the settings or the index do not support. `remedy` helps if the file is
  /// honest, and may be empty.
  record BadPin(PinFile file, String what, String remedy) implements Problem {}

  /// A generated file that is not what would be generated now; `differences` are told below it.
  record Outdated(String file, String what, List<String> differences, String hint)
      implements Problem {}

  /// Packages that need each other, or one that needs itself, to be built; `seed` is the project
  /// that would do to begin with.
  record Cycle(List<String> subjects, String seed) implements Problem {}

  /// A build that failed; `lines` are the ones of the log that explain it. Further lines of `hint`
  /// are settings that help.
  record BuildFailed(
      String subject,
      String what,
      List<String> lines,
      String log,
      String hint,
      Optional<SuggestedBuildSettings> advice)
      implements Problem {
    public BuildFailed {
      lines = List.copyOf(lines); // and not the end of a long log with all of it
    }

    public BuildFailed(String subject, String what, List<String> lines, String log, String hint) {
      this(subject, what, lines, log, hint, Optional.empty());
    }
  }

  /// A sandbox that cannot be had on this machine.
  ///
  /// @param optional whether the build could also run without one
  record NoSandbox(String what, String hint, boolean optional) implements Problem {
    public NoSandbox(String what, String hint) {
      this(what, hint, /* optional= */ false);
    }

    public static NoSandbox optional(String what, String hint) {
      return new NoSandbox(what, hint, /* optional= */ true);
    }
  }

  /// A package met a mistake of this program; the others do not.
  record Bug(String subject, RuntimeException cause) implements Problem {}

  /// A problem that a line of a requirements file led to; the line itself is well-formed.
  record Located(String file, int line, Problem problem) implements Problem {}

  /// A problem with a package that is only needed to build others; `subject` is that package.
  record ForBuild(String subject, Problem problem) implements Problem {}

  /// Packages that failed while the others went on.
  ///
  /// @param brief a line for each
  /// @param command the way on; empty if no command helps
  record Unfinished(List<Problem> problems, List<String> brief, List<String> command)
      implements Problem {}

  /// Several problems, reported together.
  record Several(List<Problem> problems) implements Problem {}
}
