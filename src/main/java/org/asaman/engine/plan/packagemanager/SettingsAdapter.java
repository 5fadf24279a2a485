package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsFileOptions;

/// Reads a package manager's settings for indexes and builds. [PackageManagerSettings] selects the
/// adapter.
interface SettingsAdapter {
  /// The kinds of build settings that asaman can apply.
  enum BuildSettingsKind {
    UV,
    /// The `[pip]` tables of uv's configuration. They are only read in combination with [#UV].
    UV_PIP,
    PIP
  }

  /// Returns the indexes with their credentials, in the order in which the manager queries them.
  List<ConfiguredIndex> readIndexes(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex);

  /// Returns true if the project configures indexes for this package manager. Those indexes then
  /// also apply to the project's requirements files.
  default boolean declaresIndexes(Path project) {
    return false;
  }

  /// Returns the kinds of build settings that the manager obeys.
  default Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of();
  }

  /// Adds a warning for each build setting of this package manager that asaman does not apply.
  default void reportUnapplied(
      ManagerSettingsReader settings, UnappliedSettings unappliedSettings) {}

  /// Returns a predicate for the packages that this package manager builds from source. See
  /// [PackageManagerSettings#noBinary].
  default Predicate<ProjectName> noBinary(RequirementsFile file) {
    Predicate<String> isNoBinary = RequirementsFileOptions.noBinary(file.optionLines());
    return name -> isNoBinary.test(name.value());
  }
}
