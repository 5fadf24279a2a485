package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.snapshot.TrackedEnvironment;

/// The index and build settings of Poetry.
final class PoetrySettingsAdapter implements SettingsAdapter {

  @Override
  public List<ConfiguredIndex> indexes(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
    return new PoetryIndexes(settings).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return ManagerSettingsReader.tool(project, "poetry").has("source");
  }

  @Override
  public void findUnapplied(ManagerSettingsReader tools, UnappliedSettings unapplied) {
    unapplied.find(
        ManagerSettingsReader.tool(tools.folder(), "poetry"), "build-constraints", UnappliedSettings.TOOLS);
    TrackedEnvironment.of(tools.environment())
        .matching("POETRY_(INSTALLER_(BUILD_CONFIG|ONLY_BINARY)|SOLVER_MIN_RELEASE).*")
        .keySet()
        .forEach(
            name -> unapplied.add("the environment", name, "use the settings of [tool.asaman]"));
    Stream.concat(
            Stream.of(tools.folder().resolve("poetry.toml")),
            tools.userFolder("pypoetry").map(folder -> folder.resolve("config.toml")).stream())
        .flatMap(path -> ManagerSettingsReader.file(path).stream())
        .forEach(file -> {
          unapplied.find(
              file.at("installer"), "build-config-settings", "use config-settings of the package");
          unapplied.find(file.at("installer"), "only-binary", UnappliedSettings.WHEELS);
          unapplied.find(file.at("solver"), "min-release-age", UnappliedSettings.DATE);
        });
  }
}
