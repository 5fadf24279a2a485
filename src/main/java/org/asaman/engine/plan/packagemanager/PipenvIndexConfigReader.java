package org.asaman.engine.plan.packagemanager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the package indexes from a Pipfile's `[[source]]` tables. The first one is the default for
/// packages that do not specify an index.
public record PipenvIndexConfigReader(
    PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
  public List<ConfiguredPackageIndex> read() {
    List<ConfiguredPackageIndex> sources = new ArrayList<>();
    PackageManagerConfigReader.readTomlIfExists(settings.folder().resolve("Pipfile"))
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
                        PackageManagerConfigReader.parseIndexUrl(
                            url, settings.folder(), file.file()))
                    .flatMap(indexUrl ->
                        indexUrl.equalsIgnoringCredentials(publicIndex.get())
                            ? mirror()
                            : Optional.of(indexUrl));
            sources.add(
                new ConfiguredPackageIndex(
                        name, index, sources.isEmpty() ? Role.MAIN : secondaryRole)
                    .withPinnedPackages(settings.findPinnedPackages(groups, "index", name)));
          }
        });
    return sources.isEmpty()
        ? List.of(new ConfiguredPackageIndex("pypi", mirror(), Role.MAIN))
        : sources;
  }

  private Optional<IndexUrl> mirror() {
    return settings
        .environmentVariable("PIPENV_PYPI_MIRROR")
        .map(url ->
            PackageManagerConfigReader.parseIndexUrl(url, settings.folder(), "PIPENV_PYPI_MIRROR"));
  }
}
