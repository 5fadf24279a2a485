package org.asaman.check.result;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// How a project's entry for one package has changed. All its text comes from an untrusted lock.
///
/// @param before the old version; empty if the package is new, or was not pinned
/// @param after the new version; empty if the package was removed, or is not pinned
/// @param isForDevelopment whether only a dependency group needs the package
/// @param source the index, repository or URL, if it has changed or is not an index
/// @param gained the files that an installer gains
/// @param lost the files that an installer loses, or their kinds, such as `the wheels for Linux`
/// @param otherPins the places that pin the package to another version
public record PackageChange(
    ProjectName name,
    Kind kind,
    Optional<Version> before,
    Optional<Version> after,
    boolean isForDevelopment,
    Optional<Source> source,
    List<String> gained,
    List<String> lost,
    List<String> otherPins) {
  public static final String SDIST = "the source distribution";

  public enum Kind {
    ADDED,
    /// The pin has moved into the lock from a workspace member with other `verify` settings. A
    /// review checks the release as if it were new.
    MOVED,
    UPGRADED,
    DOWNGRADED,
    REMOVED,
    /// The version is the same or unknown, but the files or their source have changed.
    CHANGED;

    public static Kind between(Version before, Version after) {
      int order = after.compareTo(before);
      return order > 0 ? UPGRADED : order < 0 ? DOWNGRADED : CHANGED;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The index, repository or URL that a package came from, and the one that it now comes from.
  ///
  /// @param from empty if the package is new
  public record Source(Optional<String> from, String to) {}
}
