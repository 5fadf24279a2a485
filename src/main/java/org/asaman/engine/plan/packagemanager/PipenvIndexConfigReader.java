package org.asaman.engine.plan.packagemanager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ConfiguredIndex.Role;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the package indexes from a Pipfile's `[[source]]` tables. The first one is the default for
/// packages that do not specify an index.
public record PipenvIndexConfigReader(ManagerSettingsReader settings, Supplier<IndexUrl> publicIndex) {
  public List<ConfiguredIndex> read() {
    List<ConfiguredIndex> sources = new ArrayList<>();
    ManagerSettingsReader.readTomlIfExists(settings.folder().resolve("Pipfile"))
        .ifPresent(file -> {
          List<TomlTableReader> groups =
              file.keys().stream().filter(file::isTable).map(file::table).toList();
          Role secondaryRole =
              file.tableOrEmpty("pipenv").isTrue("install_search_all_sources")
                  ? Role.EXTRA
                  : Role.EXPLICIT;
          for (TomlTableReader entry : file.tables("source")) {
            String name = entry.optionalString("name").orElse("");
            String url = settings.expandVariables(entry.string("url"));
            Optional<IndexUrl> index =
                Optional.of(
                        ManagerSettingsReader.parseIndexUrl(url, settings.folder(), file.file()))
                    .flatMap(indexUrl ->
                        indexUrl.equalsIgnoringCredentials(publicIndex.get())
                            ? mirror()
                            : Optional.of(indexUrl));
            sources.add(
                new ConfiguredIndex(name, index, sources.isEmpty() ? Role.MAIN : secondaryRole)
                    .withPinnedPackages(settings.findPinnedPackages(groups, "index", name)));
          }
        });
    return sources.isEmpty() ? List.of(new ConfiguredIndex("pypi", mirror(), Role.MAIN)) : sources;
  }

  private Optional<IndexUrl> mirror() {
    return settings
        .environmentVariable("PIPENV_PYPI_MIRROR")
        .map(url ->
            ManagerSettingsReader.parseIndexUrl(url, settings.folder(), "PIPENV_PYPI_MIRROR"));
  }
}
