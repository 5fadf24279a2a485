package org.asaman.engine.plan.packagemanager;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ManagerSettingsReader;

/// Reads the index and build settings of pip and `uv pip`. pip's own indexes are added later, as
/// the fallback for every package manager.
final class PipSettingsAdapter implements SettingsAdapter {

  @Override
  public List<ConfiguredIndex> readIndexes(
      ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
    return UvIndexes.forPip(settings).read();
  }

  @Override
  public Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of(BuildSettingsKind.UV, BuildSettingsKind.UV_PIP, BuildSettingsKind.PIP);
  }
}
