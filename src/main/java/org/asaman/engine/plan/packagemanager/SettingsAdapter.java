package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.ToolSettings;
import org.asaman.formats.requirements.GlobalOptions;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;

/// Reads a package manager's settings for indexes and builds. [ManagerSettings] selects the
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
  List<IndexSource> indexes(ToolSettings settings, Supplier<Index> publicIndex);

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
  default void findUnapplied(ToolSettings tools, UnappliedSettings unapplied) {}

  /// See [ManagerSettings#noBinary].
  default Predicate<ProjectName> noBinary(RequirementsFile file) {
    Predicate<String> names = GlobalOptions.noBinary(file.optionLines());
    return name -> names.test(name.value());
  }
}
