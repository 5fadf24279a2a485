package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the index and build settings of PDM.
final class PdmSettingsAdapter implements PackageManagerSettingsAdapter {

  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    return new PdmIndexConfigReader(settings).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return PackageManagerConfigReader.readToolTable(project, "pdm").has("source");
  }

  @Override
  public void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {
    TomlTableReader resolution =
        PackageManagerConfigReader.readToolTable(settings.folder(), "pdm").tableAt("resolution");
    ignoredSettings.warnIfSet(
        resolution, "exclude-newer", UnsupportedSettingDetector.EXCLUDE_NEWER_HINT);
    ignoredSettings.warnIfSet(
        resolution, "only-binary", UnsupportedSettingDetector.ONLY_BINARY_HINT);
  }
}
