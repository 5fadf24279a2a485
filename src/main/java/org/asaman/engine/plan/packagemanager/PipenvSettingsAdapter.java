package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.ToolSettings;
import org.asaman.formats.snapshot.FileSnapshot;

/// The index and build settings of Pipenv.
final class PipenvSettingsAdapter implements SettingsAdapter {

  @Override
  public List<IndexSource> indexes(ToolSettings settings, Supplier<Index> publicIndex) {
    return new PipenvIndexes(settings, publicIndex).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return FileSnapshot.exists(project.resolve("Pipfile"));
  }

  @Override
  public Set<BuildSettings> buildSettings() {
    return Set.of(BuildSettings.PIP);
  }

  @Override
  public void findUnapplied(ToolSettings tools, UnappliedSettings unapplied) {
    ToolSettings.file(tools.folder().resolve("Pipfile"))
        .ifPresent(
            file -> unapplied.find(file.at("pipenv"), "cool-down-period", UnappliedSettings.DATE));
  }
}
