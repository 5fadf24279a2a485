package org.asaman.formats.config;

import java.util.Locale;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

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
    /// Compares a package's new release with its previous release (`asaman verify --since`), or
    /// examines a wheel that is new to a synced project.
    UPDATE;

    /// Returns true if a problem that the user accepted for this check is also accepted for the
    /// other check. The `QUICK` and `REBUILD` checks are interchangeable here, because both examine
    /// the wheel.
    public boolean appliesTo(Check other) {
      return this == other || (compareTo(REBUILD) <= 0 && other.compareTo(REBUILD) <= 0);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What the user told `asaman verify` to tolerate: a file, a path pattern, a failure such as a
  /// missing sdist, or a whole release.
  public sealed interface Subject {}

  /// A file that failed verification, but that the user has accepted. The acceptance applies only
  /// to the exact contents with the two hashes below.
  ///
  /// Do not rename this record or its fields: the names are written to disk.
  ///
  /// @param sha256 the SHA-256 of the published file; empty if the wheel or sdist lacks the file
  /// @param source the SHA-256 of the corresponding source file; empty if there is no such file
  public record File(String path, String sha256, String source) implements Subject {}

  /// A glob pattern for files whose differences the user has accepted, whatever the files contain.
  public record Paths(PathGlob pattern) implements Subject {}

  /// A release that the user has accepted as an update, despite any findings about it.
  ///
  /// @param files a SHA-256 over the hashes of the release's files in the lock
  public record LockedRelease(Version version, String files) implements Subject {}

  /// A cause of failed verification that the user has accepted.
  ///
  /// @param id the kind of failure, such as `no-sdist` for a release without an sdist
  /// @param detail additional information such as a URL; may be empty
  /// @param sha256 the hash of the affected wheel or sdist; empty to cover the whole package
  public record Cause(String id, String detail, String sha256) implements Subject {
    public static final String NO_SDIST = "no-sdist";

    @Override
    public String toString() {
      return (id + " " + detail).strip();
    }
  }

  /// Returns a short label for what the user accepted, such as a file path or `no-sdist`.
  public String describeSubject() {
    return switch (subject) {
      case File file -> file.path();
      case Paths(PathGlob pattern) -> "any content in " + pattern;
      case Cause cause -> cause.toString();
      case LockedRelease release -> "release " + release.version();
    };
  }
}
