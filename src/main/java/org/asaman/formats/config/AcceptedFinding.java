package org.asaman.formats.config;

import java.util.Locale;
import org.asaman.formats.requirements.ProjectName;

/// A problem that `asaman verify` reported and the user chose to accept. Each one is an entry in
/// `asaman-accepted.toml`.
///
/// @param seenIn the wheel or sdist in which the problem was first accepted; may be empty
public record AcceptedFinding(
    ProjectName name, Check check, Subject subject, String seenIn, String reason) {
  /// The verification check that reported the finding.
  public enum Check {
    QUICK,
    REBUILD,
    REPOSITORY,
    /// Compares a release with the previous release of the package (`asaman verify --since`).
    UPDATE;

    /// Returns true if accepting a finding of this check also accepts it for `other`. `QUICK` and
    /// `REBUILD` count as the same check, because both examine the wheel.
    public boolean appliesTo(Check other) {
      return this == other || (compareTo(REBUILD) <= 0 && other.compareTo(REBUILD) <= 0);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Identifies what the user accepted: a single file, a path pattern, or a cause of failure.
  public sealed interface Subject {}

  /// A file in a wheel or sdist that the user accepts only while it has these hashes. Do not rename
  /// this record or its fields: the names are written to disk.
  ///
  /// @param sha256 the hash of the published file; empty if the file was not published
  /// @param source the hash of the same file in the source code; empty if it is missing there
  public record File(String path, String sha256, String source) implements Subject {}

  /// All files that match a path pattern, accepted regardless of their content.
  public record Paths(PathGlob pattern) implements Subject {}

  /// An accepted failure of a release as a whole. For example, `no-sdist` means that no sdist was
  /// published.
  ///
  /// @param detail additional information such as a URL; may be empty
  /// @param sha256 accepts the failure only for the wheel or sdist with this hash; if empty,
  ///   accepts it for the whole package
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
      case Paths(PathGlob pattern) -> "any content in " + pattern;
      case Cause cause -> cause.toString();
    };
  }
}
