package org.asaman.formats.problem;

import java.nio.file.Path;
import java.util.List;

/// Whether the directory of a failed build was copied for the user to examine, and if not, why.
public sealed interface FailedBuildDirectory {
  Hint KEEP_HINT = Hint.of("to keep the build's directory and examine it, pass `--keep-failed`");

  /// The directory was not copied.
  enum NotKept implements FailedBuildDirectory {
    /// The error does not mention the directory, as `--keep-failed` is unavailable or cannot help.
    NOT_APPLICABLE,
    /// The user did not pass `--keep-failed`, which would have kept the directory.
    NOT_REQUESTED,
    /// The user passed `--keep-failed`, but the build ran on a build server.
    REMOTE
  }

  /// The directory was copied to `path`.
  ///
  /// @param omissions messages about the files that were not copied
  record Kept(Path path, List<String> omissions) implements FailedBuildDirectory {}

  /// The user passed `--keep-failed`, but the directory could not be copied.
  record Lost(String reason) implements FailedBuildDirectory {}

  /// Adds to a build error either the path of the copied directory, the reason why it was not
  /// copied, or a hint to pass `--keep-failed`.
  default Message addTo(Message error) {
    String lostPrefix = "the build's directory was not kept: ";
    return switch (this) {
      case NotKept.NOT_APPLICABLE -> error;
      case NotKept.NOT_REQUESTED -> error.withHints(KEEP_HINT);
      case NotKept.REMOTE ->
          error
              .withDetail(lostPrefix + "the build ran on a build server")
              .withHints(Hint.of("to build on this machine and keep it, remove `--remote`"));
      case Kept(Path path, List<String> omissions) ->
          error
              .withDetail("build directory: " + path)
              .withDetails(omissions.stream().map("  "::concat).toList());
      case Lost(String reason) -> error.withDetail(lostPrefix + reason);
    };
  }
}
