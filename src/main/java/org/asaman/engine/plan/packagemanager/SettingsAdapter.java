package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;

/// Reads a package manager's settings for indexes and builds. [PackageManagerSettings] selects the
/// adapter.
interface SettingsAdapter {
  /// The kinds of build settings that asaman can apply.
  enum BuildSettings {
    UV,
    /// uv's `[pip]` tables. They only count together with [#UV].
    UV_PIP,
    PIP
  }

  /// Returns the indexes with their credentials, in the order in which the manager queries them.
  List<ConfiguredIndex> indexes(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex);

  /// Whether the project configures this manager's indexes. They then also apply to its
  /// requirements files.
  default boolean declaresIndexes(Path project) {
    return false;
  }

  /// Returns the kinds of build settings that the manager obeys.
  default Set<BuildSettings> buildSettings() {
    return Set.of();
  }

  /// Reports the manager's other build settings, which asaman does not apply.
  default void findUnapplied(ManagerSettingsReader tools, UnappliedSettings unapplied) {}

  /// See [PackageManagerSettings#noBinary].
  default Predicate<ProjectName> noBinary(RequirementsFile file) {
    Predicate<String> names = RequirementsFileOptions.noBinary(file.optionLines());
    return name -> names.test(name.value());
  }
}
