package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the index and build settings of one package manager, such as uv or Poetry.
interface PackageManagerSettingsAdapter {
  /// Where build settings are read from: uv's configuration or pip's.
  enum BuildSettingsKind {
    UV,
    /// The `[tool.uv.pip]` table. It is read only as part of uv's settings, so always use this
    /// constant together with [#UV].
    UV_PIP,
    PIP
  }

  /// Returns the indexes with their credentials, in the order in which the manager queries them.
  List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex);

  /// Returns the cooldown in the project's own files, or else the default one.
  ProjectCooldown readCooldown(Path input, PackageManagerConfigReader settings);

  /// Returns true if the project configures indexes for this package manager, as in
  /// `[[tool.poetry.source]]`. asaman then also uses those indexes for a `requirements.txt` in the
  /// project.
  default boolean declaresIndexes(Path project) {
    return false;
  }

  /// Returns the kinds of build settings (uv's or pip's) that this package manager uses. For
  /// example, Pipenv builds with pip, so it uses pip's settings.
  default Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of();
  }

  /// Adds a warning for each build setting of this package manager that asaman does not apply.
  default void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {}

  /// Returns a predicate for the packages that the project's `no-binary` setting forces to be built
  /// from source.
  default Predicate<ProjectName> noBinary(RequirementsFile file) {
    Predicate<String> isNoBinary = RequirementsFileOptions.noBinary(file.optionLines());
    return name -> isNoBinary.test(name.value());
  }
}
