package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.toml.TomlTableReader;

/// The index and build settings of PDM.
final class PdmSettingsAdapter implements SettingsAdapter {

  @Override
  public List<ConfiguredIndex> indexes(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
    return new PdmIndexes(settings).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return ManagerSettingsReader.tool(project, "pdm").has("source");
  }

  @Override
  public void findUnapplied(ManagerSettingsReader tools, UnappliedSettings unapplied) {
    TomlTableReader resolution = ManagerSettingsReader.tool(tools.folder(), "pdm").at("resolution");
    unapplied.find(resolution, "exclude-newer", UnappliedSettings.DATE);
    unapplied.find(resolution, "only-binary", UnappliedSettings.WHEELS);
  }
}
