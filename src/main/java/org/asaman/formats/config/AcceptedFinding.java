package org.asaman.formats.config;

import java.util.Locale;
import org.asaman.formats.requirements.ProjectName;

/// One decision of `asaman-accepted.toml`.
///
/// @param seenIn the file of the release in which it was first accepted; may be empty
public record AcceptedFinding(
    ProjectName name, Check check, Subject subject, String seenIn, String reason) {
  /// The check that made the finding.
  public enum Check {
    QUICK,
    REBUILD,
    REPOSITORY,
    /// The comparison with the release before, by `--since`.
    UPDATE;

    /// A decision on a wheel holds at both depths.
    public boolean holdsFor(Check other) {
      return this == other || (compareTo(REBUILD) <= 0 && other.compareTo(REBUILD) <= 0);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What is accepted.
  public sealed interface Subject {}

  /// One file.
  ///
  /// @param sha256 empty if the release lacks the file
  /// @param source the SHA-256 of what the source has there; empty for nothing
  public record File(String path, String sha256, String source) implements Subject {}

  /// Any content at these paths.
  public record Paths(PathPattern pattern) implements Subject {}

  /// Something that is no file of the release, such as `no-sdist`.
  ///
  /// @param detail such as an address; may be empty
  /// @param sha256 of the one file that it holds for; empty for the whole package
  public record Cause(String id, String detail, String sha256) implements Subject {
    public static final String NO_SDIST = "no-sdist";

    @Override
    public String toString() {
      return (id + " " + detail).strip();
    }
  }

  /// A few words for a list.
  public String what() {
    return switch (subject) {
      case File file -> file.path();
      case Paths(PathPattern pattern) -> "any content in " + pattern;
      case Cause cause -> cause.toString();
    };
  }
}
