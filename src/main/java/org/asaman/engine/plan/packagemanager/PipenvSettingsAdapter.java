package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Reads the index and build settings of Pipenv.
final class PipenvSettingsAdapter implements PackageManagerSettingsAdapter {

  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    return new PipenvIndexConfigReader(settings, publicIndex).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return FileAccessTracker.exists(project.resolve("Pipfile"));
  }

  @Override
  public Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of(BuildSettingsKind.PIP);
  }

  @Override
  public void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {
    PackageManagerConfigReader.readTomlIfExists(settings.folder().resolve("Pipfile"))
        .ifPresent(file ->
            ignoredSettings.warnIfSet(
                file.tableAt("pipenv"),
                "cool-down-period",
                UnsupportedSettingDetector.EXCLUDE_NEWER_HINT));
  }
}
