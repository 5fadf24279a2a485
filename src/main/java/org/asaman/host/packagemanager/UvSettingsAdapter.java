package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.config.UvInstallBlock;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the index and build settings of uv.
final class UvSettingsAdapter implements PackageManagerSettingsAdapter {

  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    return UvIndexConfigReader.forSync(settings, Optional.empty()).read();
  }

  @Override
  public ProjectCooldown readCooldown(Path input, PackageManagerConfigReader settings) {
    return readCooldown(
        Stream.concat(
                PipAndUvSettingsReader.readScriptSettings(input).stream(),
                Stream.of(new UvConfigFiles(settings).readInheritedSettings()))
            .toList());
  }

  /// Reads the cooldown from tables of uv's settings, of which the first has the highest priority.
  /// The default index may have a limit of its own.
  static ProjectCooldown readCooldown(List<TomlTableReader> tables) {
    return ProjectCooldown.of(
        Stream.concat(
                tables.stream()
                    .flatMap(table -> table.tables("index").stream())
                    .filter(index -> index.isTrue("default")),
                tables.stream())
            .flatMap(table -> ProjectCooldown.readLimit(table, "exclude-newer").stream())
            .findFirst(),
        tables.stream()
            .filter(table -> table.has("exclude-newer-package"))
            .findFirst()
            .orElse(tables.getLast())
            .tableOrEmpty("exclude-newer-package"));
  }

  @Override
  public Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of(BuildSettingsKind.UV);
  }

  @Override
  public Predicate<ProjectName> noBinary(RequirementsFile file) {
    TomlTableReader uvSettings =
        new UvConfigFiles(PackageManagerConfigReader.forInputFile(file.path(), Map.of(), Map.of()))
            .readProjectSettings();
    List<ProjectName> noBinaryPackages =
        new UvInstallBlock(uvSettings)
            .ownNoBinaryPackages().stream()
                .map(name -> uvSettings.parseValue("no-binary-package", name, ProjectName::of))
                .toList();
    List<ProjectName> noBuildPackages = uvSettings.parseEach("no-build-package", ProjectName::of);
    // In uv, an explicit `no-binary = false` also disables `no-binary-package`.
    return name ->
        !noBuildPackages.contains(name)
            && (uvSettings.has("no-binary")
                ? uvSettings.isTrue("no-binary")
                : noBinaryPackages.contains(name));
  }
}
