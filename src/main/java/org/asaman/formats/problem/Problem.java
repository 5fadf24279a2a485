package org.asaman.formats.problem;

import java.util.List;
import java.util.Optional;

/// A structured description of an error, which [ProblemFormatter] turns into text.
///
/// Each case says what failed, where, and how to fix it. Messages are sentence fragments without a
/// final period. A `subject` is the display name of the affected package.
public sealed interface Problem {

  /// Returns the error to report when processing a package runs out of memory.
  static Problem tooLarge(String subject) {
    return new BuildFailed(
        subject,
        "the package is too large to read into memory",
        List.of(),
        "",
        Hint.of("do not use the package until you know why it is so large"));
  }

  /// Returns true if the package is not at fault and a retry may succeed, as after a network error.
  default boolean isTransient() {
    return switch (this) {
      case IndexFailed _, RemoteFailed _, BadTool _, BadFile _ -> true;
      case UnresolvedBuildRequirements failure -> failure.indexUnreachable();
      case BuildFailed build -> build.wasCutShort();
      case BuildDependencyFailed dependency -> dependency.problem().isTransient();
      case AtLine atLine -> atLine.problem().isTransient();
      default -> false;
    };
  }

  /// Returns the underlying problem, unwrapping [AtLine] and [BuildDependencyFailed].
  default Problem rootCause() {
    return switch (this) {
      case BuildDependencyFailed dependency -> dependency.problem().rootCause();
      case AtLine atLine -> atLine.problem().rootCause();
      default -> this;
    };
  }

  /// An invalid command line, which results in exit code 2.
  record Usage(Message message) implements Problem {
    public Usage(String summary, Hint... hints) {
      this(Message.of(summary, hints));
    }
  }

  /// Invalid content at a position in a file. `line` and `column` are 1-based. Column 0 means the
  /// whole line, and line 0 the whole file.
  record InvalidInput(String file, int line, int column, Message message) implements Problem {
    public InvalidInput(String file, int line, int column, String summary, Hint... hints) {
      this(file, line, column, Message.of(summary, hints));
    }
  }

  /// A file or folder that cannot be read or written, or has the wrong type or content.
  ///
  /// @param reportMessage replaces `message` in reports, where it may be hashed. See
  ///   [ProblemReportWording].
  record BadFile(String path, Message message, Message reportMessage) implements Problem {
    public BadFile(String path, Message message) {
      this(path, message, message);
    }

    public BadFile(String path, String summary, Hint... hints) {
      this(path, Message.of(summary, hints));
    }
  }

  /// A rejected archive. `member` is the offending entry, or empty if the whole archive is invalid.
  ///
  /// @param explanation shown instead of `message`. The wording of `message` must not change,
  ///   because older entries in `asaman-accepted.toml` contain its hash
  record BadArchive(String archive, String member, String message, Optional<Message> explanation)
      implements Problem {
    public BadArchive(String archive, String member, String message) {
      this(archive, member, message, Optional.empty());
    }
  }

  /// A rejected wheel. `member` is the offending entry, or empty if the whole wheel is invalid.
  ///
  /// @param explanation shown instead of `message`. The wording of `message` must not change,
  ///   because older entries in `asaman-accepted.toml` contain its hash
  record BadWheel(String wheel, String member, String message, Optional<Message> explanation)
      implements Problem {
    public BadWheel(String wheel, String member, String message) {
      this(wheel, member, message, Optional.empty());
    }
  }

  /// A file that matches none of its expected hashes. Hashes have the form `algorithm:hex`.
  record HashMismatch(String file, List<String> expected, String actual) implements Problem {}

  /// An index that is unreachable, rejects a request or sends an invalid response. `url` must not
  /// contain credentials.
  record IndexFailed(String url, Message message, Optional<CodedReason> reason) implements Problem {
    public IndexFailed(String url, Message message) {
      this(url, message, Optional.empty());
    }

    public IndexFailed(String url, String summary, Hint... hints) {
      this(url, Message.of(summary, hints));
    }
  }

  /// A remote execution server that is unreachable, rejects a request or sends an invalid response.
  record RemoteFailed(String server, Message message) implements Problem {}

  /// No index has a project, version or file that matches the request.
  ///
  /// @param description the missing item
  /// @param location a phrase that follows "not found", such as "in this file"
  /// @param sdist present if the release exists but has no usable sdist
  /// @param cause why the item is missing, if known
  record NotFound(
      String description,
      String location,
      List<Hint> hints,
      Optional<Sdist> sdist,
      Optional<String> cause,
      Optional<CodedReason> reason)
      implements Problem {
    /// The term that error messages use for an sdist.
    public static final String SDIST = "source distribution";

    /// The requirement whose sdist is missing.
    public record Sdist(String requirement, SdistStatus status) {}

    /// The reason why an sdist is missing.
    public enum SdistStatus {
      /// The user's lock file lists no sdist, so no index was searched.
      UNLISTED,
      /// No index has an sdist that matches the requirement.
      NO_MATCH,
      /// The release has wheels on the index, but no sdist to verify them against.
      UNPUBLISHED
    }

    public NotFound(String description, String location, Hint... hints) {
      this(description, location, Optional.empty(), hints);
    }

    private NotFound(String description, String location, Optional<Sdist> sdist, Hint... hints) {
      this(description, location, List.of(hints), sdist, Optional.empty(), Optional.empty());
    }

    public NotFound withReason(CodedReason newReason) {
      return new NotFound(description, location, hints, sdist, cause, Optional.of(newReason));
    }

    public NotFound withCause(String newCause) {
      return new NotFound(description, location, hints, sdist, Optional.of(newCause), reason);
    }

    public static NotFound missingSdist(String release, String location, Hint... hints) {
      return new NotFound(
          SDIST + " of " + release,
          location,
          Optional.of(new Sdist(release, SdistStatus.NO_MATCH)),
          hints);
    }

    /// Returns the error for a requirement whose entry in the user's lock file lists only wheels.
    public static NotFound unlistedSdist(String release, Hint... hints) {
      return new NotFound(
          SDIST + " of " + release,
          "in this file",
          Optional.of(new Sdist(release, SdistStatus.UNLISTED)),
          hints);
    }

    public static NotFound unpublishedSdist(String release, String location) {
      return new NotFound(
          SDIST, location, Optional.of(new Sdist(release, SdistStatus.UNPUBLISHED)));
    }

    public boolean isUnpublishedSdist() {
      return sdist.filter(missing -> missing.status() == SdistStatus.UNPUBLISHED).isPresent();
    }
  }

  /// A project that its index has quarantined as unsafe (PEP 792). `reason` may be empty.
  record Quarantined(String project, String reason) implements Problem {}

  /// A Python interpreter that cannot be used.
  record BadInterpreter(String path, Message message) implements Problem {
    public BadInterpreter(String path, String summary, Hint... hints) {
      this(path, Message.of(summary, hints));
    }
  }

  /// A required external program that is missing or has failed.
  record BadTool(String tool, Message message) implements Problem {
    public BadTool(String tool, String summary, Hint... hints) {
      this(tool, Message.of(summary, hints));
    }
  }

  /// Build requirements that could not be resolved or installed.
  ///
  /// @param indexUnreachable true if the cause is that no index responded
  record UnresolvedBuildRequirements(
      String subject, List<String> resolverOutput, List<Hint> hints, boolean indexUnreachable)
      implements Problem {
    public UnresolvedBuildRequirements(String subject, List<String> resolverOutput, Hint... hints) {
      this(subject, resolverOutput, List.of(hints), /* indexUnreachable= */ false);
    }
  }

  /// The build lock no longer matches the user's requirements or a package's source.
  ///
  /// @param message describes what changed
  /// @param projectToUpgrade the `NAME` in the hint "run asaman lock --upgrade NAME"; may be empty
  record StaleLock(PinnedBuildInputsFile lock, String message, String projectToUpgrade)
      implements Problem {}

  /// A pinned build input, such as a tool version in the build lock, is invalid. It contradicts the
  /// package's source, the user's settings or the package index.
  record InvalidPin(PinnedBuildInputsFile file, Message message) implements Problem {}

  /// A generated file that is out of date. `differences` lists what regenerating it would change.
  record Outdated(String file, Message message, List<String> differences) implements Problem {
    public Outdated(String file, String summary, List<String> differences, Hint... hints) {
      this(file, Message.of(summary, hints), differences);
    }
  }

  /// Packages that need each other to build, or one package that needs itself.
  ///
  /// @param seedHint suggests the `seed` setting, which breaks the cycle with a published wheel
  record DependencyCycle(List<String> packages, Hint seedHint) implements Problem {}

  /// A built wheel that lacks a change from one of the user's patches.
  ///
  /// @param suggestedSettings settings that `asaman sync --fix` can try
  record IncompletePatch(
      String subject, Message message, Optional<SuggestedBuildSettings> suggestedSettings)
      implements Problem {}

  /// A failed build.
  ///
  /// @param message why the build failed, and how to fix it
  /// @param logExcerpt the log lines that explain the failure
  /// @param sourceIncomplete true if the source lacks a file that the build reads, or gives an
  ///   empty wheel
  /// @param wasCutShort true if the build was killed, or ran out of disk space or memory
  record BuildFailed(
      String subject,
      Message message,
      List<String> logExcerpt,
      String logPath,
      Optional<SuggestedBuildSettings> suggestedSettings,
      boolean sourceIncomplete,
      boolean wasCutShort,
      FailedBuildDirectory directory)
      implements Problem {
    public BuildFailed {
      // Copy the excerpt, because a sublist would keep the whole log in memory.
      logExcerpt = List.copyOf(logExcerpt);
    }

    public BuildFailed(
        String subject,
        Message message,
        List<String> logExcerpt,
        String logPath,
        Optional<SuggestedBuildSettings> suggestedSettings,
        boolean sourceIncomplete) {
      this(
          subject,
          message,
          logExcerpt,
          logPath,
          suggestedSettings,
          sourceIncomplete,
          /* wasCutShort= */ false,
          FailedBuildDirectory.NotKept.NOT_APPLICABLE);
    }

    public BuildFailed(
        String subject,
        Message message,
        List<String> logExcerpt,
        String logPath,
        Optional<SuggestedBuildSettings> suggestedSettings) {
      this(subject, message, logExcerpt, logPath, suggestedSettings, /* sourceIncomplete= */ false);
    }

    /// Creates a failure that has no log and no suggested settings.
    public BuildFailed(String subject, Message message) {
      this(subject, message, List.of(), "", Optional.empty());
    }

    public BuildFailed(
        String subject, String summary, List<String> logExcerpt, String logPath, Hint... hints) {
      this(subject, Message.of(summary, hints), logExcerpt, logPath, Optional.empty());
    }

    public BuildFailed withDirectory(FailedBuildDirectory newDirectory) {
      return new BuildFailed(
          subject,
          message,
          logExcerpt,
          logPath,
          suggestedSettings,
          sourceIncomplete,
          wasCutShort,
          newDirectory);
    }
  }

  /// A sandbox that is unavailable on this machine.
  ///
  /// @param optional true if the build could also run without a sandbox
  record SandboxUnavailable(Message message, boolean optional) implements Problem {
    public SandboxUnavailable(String summary, Hint... hints) {
      this(Message.of(summary, hints), /* optional= */ false);
    }

    public static SandboxUnavailable optional(String summary, Hint... hints) {
      return new SandboxUnavailable(Message.of(summary, hints), /* optional= */ true);
    }
  }

  /// An internal error in asaman that fails one package without affecting the others.
  record Bug(String subject, RuntimeException cause) implements Problem {}

  /// Wraps an error, such as a failed download, with the file and line that declare the affected
  /// requirement.
  record AtLine(String file, int line, Problem problem) implements Problem {}

  /// Wraps the failure of a build requirement, such as setuptools, that the user did not request
  /// directly.
  record BuildDependencyFailed(String subject, Problem problem) implements Problem {}

  /// All package failures of one run, reported together at the end.
  ///
  /// @param errors the messages to display for `problems`, with hints that cover the whole run
  record PackagesFailed(List<Problem> problems, List<Message> errors) implements Problem {}

  /// Several problems, reported together.
  record Multiple(List<Problem> problems) implements Problem {}
}
