package org.asaman.sync.install;

import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.requirements.Version;

/// One package that is installed in the project's environment, or that a sync would install there.
///
/// @param name the normalized name, or the path or URL of a requirement that names no package
/// @param installed the installed version
/// @param locked the version that a sync would install; empty if it would install none, or if only
///   a build can tell
public record PackageStatus(
    String name, Optional<Version> installed, Optional<Version> locked, State state) {
  /// How the installed files relate to the project's wheel. Do not rename these constants: they are
  /// written into JSON reports.
  public enum State {
    /// The files are those of the wheel that asaman built from source.
    BUILT,
    /// The files are those of the published wheel that `only-binary` selects.
    PUBLISHED,
    /// Another installer has put in its own copy of a package that the sync is responsible for.
    FOREIGN,
    /// A sync installed the package, but the project has moved on to another wheel or source.
    OUTDATED,
    /// A sync installed the package, and its files were changed afterwards.
    MODIFIED,
    MISSING,
    /// The locked version is installed, but its wheel is not there to compare it with.
    UNKNOWN,
    /// A sync would uninstall the package.
    EXTRANEOUS,
    /// The package is one of the user's own projects.
    PROJECT,
    /// A sync leaves the package alone, as it does a tool or a group that it does not build.
    UNCHECKED;

    /// Whether a sync has work to do for a package in this state.
    public boolean needsSync() {
      return this != BUILT && this != PUBLISHED && this != PROJECT && this != UNCHECKED;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
