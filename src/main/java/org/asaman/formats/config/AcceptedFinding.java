package org.asaman.formats.config;

import java.util.Locale;
import org.asaman.formats.requirements.ProjectName;

/// A verification finding that the project has accepted: one entry of `asaman-accepted.toml`.
///
/// @param seenIn the release file in which the finding was first accepted; may be empty
public record AcceptedFinding(
    ProjectName name, Check check, Subject subject, String seenIn, String reason) {
  /// The verification check that reported the finding.
  public enum Check {
    QUICK,
    REBUILD,
    REPOSITORY,
    /// The comparison with the previous release, which `--since` enables.
    UPDATE;

    /// Returns true if a finding accepted for this check is also accepted for `other`. `QUICK` and
    /// `REBUILD` both examine the wheel, so they are interchangeable.
    public boolean appliesTo(Check other) {
      return this == other || (compareTo(REBUILD) <= 0 && other.compareTo(REBUILD) <= 0);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The thing that an entry accepts: a single file, a path pattern, or a cause of failure.
  public sealed interface Subject {}

  /// A single file, accepted only with these exact hashes. The component names are stored, so do
  /// not rename them.
  ///
  /// @param sha256 the hash of the file in the release, or empty if the release lacks the file
  /// @param source the SHA-256 of the file in the source, or empty if the source lacks the file
  public record File(String path, String sha256, String source) implements Subject {}

  /// All files that match a path pattern, accepted regardless of their content.
  public record Paths(PathPattern pattern) implements Subject {}

  /// A failure that does not concern a file inside the release, such as `no-sdist`.
  ///
  /// @param detail additional information such as a URL; may be empty
  /// @param sha256 limits the entry to the file with this hash; if empty, the entry covers the
  ///   whole package
  public record Cause(String id, String detail, String sha256) implements Subject {
    public static final String NO_SDIST = "no-sdist";

    @Override
    public String toString() {
      return (id + " " + detail).strip();
    }
  }

  /// Returns a short description of the accepted file, pattern or cause, for display in a list.
  public String describeSubject() {
    return switch (subject) {
      case File file -> file.path();
      case Paths(PathPattern pattern) -> "any content in " + pattern;
      case Cause cause -> cause.toString();
    };
  }
}
