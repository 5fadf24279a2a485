package org.asaman.engine.plan.packagemanager;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.ToolSettings;

/// The index and build settings of pip and `uv pip`. pip's own indexes are added later, as the
/// fallback for every manager.
final class PipSettingsAdapter implements SettingsAdapter {

  @Override
  public List<IndexSource> indexes(ToolSettings settings, Supplier<Index> publicIndex) {
    return UvIndexes.forPip(settings).read();
  }

  @Override
  public Set<BuildSettings> buildSettings() {
    return Set.of(BuildSettings.UV, BuildSettings.UV_PIP, BuildSettings.PIP);
  }
}
