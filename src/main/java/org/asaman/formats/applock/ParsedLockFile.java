package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// An application's parsed lock file, such as `uv.lock` or `poetry.lock`. A malformed package entry
/// is marked as invalid, and the other entries remain usable.
interface ParsedLockFile {
  /// Returns the requirements that the package manager installs for the selected groups and extras.
  /// The caller must still evaluate any markers on them.
  List<RequirementLine> select(
      GroupAndExtraSelection selection, Supplier<Map<String, String>> markers);

  /// Returns every locked package with all its files, regardless of groups and markers.
  List<RequirementLine> allEntries();

  /// Returns the dependency groups that the user must ask for with `--group`, such as `dev`.
  List<String> optionalGroups();

  /// Returns the groups that the package manager installs unless told otherwise, apart from empty
  /// ones. Pipenv has none, and [#select] always takes those of a `pylock.toml`.
  default List<String> defaultGroups() {
    return List.of();
  }

  Optional<VersionSpecifierSet> requiresPython();

  /// Returns false if the lock is limited to other systems, as by uv's setting `environments`. Its
  /// tool then refuses to install it.
  default boolean supports(Map<String, String> markers) {
    return true;
  }

  /// Compares the lock with its manifest, such as `pyproject.toml`, and adds the differences to
  /// `lockCheck`.
  void compareWithManifest(Path lockFile, OutdatedLockCheck lockCheck);

  /// Returns the project's direct dependencies. By default, reads them from `pyproject.toml`.
  default DirectDependencies directDependencies(Path lockFile) {
    return DirectDependencies.ofPyproject(lockFile, allEntries());
  }
}
