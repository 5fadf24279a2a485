package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.snapshot.FileSnapshot;

/// The index and build settings of Pipenv.
final class PipenvSettingsAdapter implements SettingsAdapter {

  @Override
  public List<ConfiguredIndex> indexes(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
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
  public void findUnapplied(ManagerSettingsReader tools, UnappliedSettings unapplied) {
    ManagerSettingsReader.file(tools.folder().resolve("Pipfile"))
        .ifPresent(
            file -> unapplied.find(file.at("pipenv"), "cool-down-period", UnappliedSettings.DATE));
  }
}
