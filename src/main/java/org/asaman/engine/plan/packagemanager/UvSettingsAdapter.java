package org.asaman.engine.plan.packagemanager;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.toml.TomlTableReader;

/// The index and build settings of uv.
final class UvSettingsAdapter implements SettingsAdapter {

  @Override
  public List<ConfiguredIndex> indexes(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
    return UvIndexes.forSync(settings, Optional.empty()).read();
  }

  @Override
  public Set<BuildSettings> buildSettings() {
    return Set.of(BuildSettings.UV);
  }

  @Override
  public Predicate<ProjectName> noBinary(RequirementsFile file) {
    TomlTableReader uv = new UvConfigFiles(ManagerSettingsReader.beside(file.path(), Map.of(), Map.of())).own();
    List<ProjectName> named = uv.parsedAll("no-binary-package", ProjectName::of);
    List<ProjectName> neverBuilt = uv.parsedAll("no-build-package", ProjectName::of);
    // In uv, `no-binary = false` also cancels the list.
    return name ->
        !neverBuilt.contains(name)
            && (uv.has("no-binary") ? uv.isTrue("no-binary") : named.contains(name));
  }
}
