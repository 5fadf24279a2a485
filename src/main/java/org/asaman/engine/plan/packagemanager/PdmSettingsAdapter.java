package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the index and build settings of PDM.
final class PdmSettingsAdapter implements PackageManagerSettingsAdapter {

  @Override
  public List<ConfiguredIndex> readIndexes(
      ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
    return new PdmIndexConfigReader(settings).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return ManagerSettingsReader.readToolTable(project, "pdm").has("source");
  }

  @Override
  public void warnAboutIgnoredSettings(ManagerSettingsReader settings, IgnoredSettingWarnings ignoredSettings) {
    TomlTableReader resolution =
        ManagerSettingsReader.readToolTable(settings.folder(), "pdm").tableAt("resolution");
    ignoredSettings.warnIfSet(resolution, "exclude-newer", IgnoredSettingWarnings.EXCLUDE_NEWER_HINT);
    ignoredSettings.warnIfSet(resolution, "only-binary", IgnoredSettingWarnings.ONLY_BINARY_HINT);
  }
}
