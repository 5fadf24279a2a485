package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.ToolSettings;
import org.asaman.formats.toml.Table;

/// The index and build settings of PDM.
final class PdmSettingsAdapter implements SettingsAdapter {

  @Override
  public List<IndexSource> indexes(ToolSettings settings, Supplier<Index> publicIndex) {
    return new PdmIndexes(settings).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return ToolSettings.tool(project, "pdm").has("source");
  }

  @Override
  public void findUnapplied(ToolSettings tools, UnappliedSettings unapplied) {
    Table resolution = ToolSettings.tool(tools.folder(), "pdm").at("resolution");
    unapplied.find(resolution, "exclude-newer", UnappliedSettings.DATE);
    unapplied.find(resolution, "only-binary", UnappliedSettings.WHEELS);
  }
}
