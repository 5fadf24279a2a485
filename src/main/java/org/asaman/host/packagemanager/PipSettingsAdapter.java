package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the settings for projects that install with pip or `uv pip`.
///
/// The index URLs in `pip.conf` are read separately, because they are not specific to pip projects:
/// asaman uses them as defaults for every project.
final class PipSettingsAdapter implements PackageManagerSettingsAdapter {

  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    return UvIndexConfigReader.forPip(settings).read();
  }

  @Override
  public ProjectCooldown readCooldown(Path input, PackageManagerConfigReader settings) {
    TomlTableReader uv = new UvConfigFiles(settings).readInheritedSettings();
    return UvSettingsAdapter.readCooldown(List.of(uv.tableOrEmpty("pip"), uv));
  }

  @Override
  public Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of(BuildSettingsKind.UV, BuildSettingsKind.UV_PIP, BuildSettingsKind.PIP);
  }
}
