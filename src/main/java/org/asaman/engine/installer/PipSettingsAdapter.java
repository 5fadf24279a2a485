package org.asaman.engine.installer;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.Index;
import org.asaman.engine.index.IndexSource;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.index.UvIndexes;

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
