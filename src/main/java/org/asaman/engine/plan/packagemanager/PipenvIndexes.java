package org.asaman.engine.plan.packagemanager;

import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.ToolSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.IndexSource.Role;
import org.asaman.formats.toml.Table;

/// Reads the sources of a Pipfile. The first one serves every package that names no other.
public record PipenvIndexes(ToolSettings settings, Supplier<Index> publicIndex) {
  public List<IndexSource> read() {
    List<IndexSource> sources = new ArrayList<>();
    ToolSettings.file(settings.folder().resolve("Pipfile"))
        .ifPresent(file -> {
          List<Table> groups = file.keys().stream().filter(file::isTable).map(file::table).toList();
          Role further =
              file.tableOrEmpty("pipenv").isTrue("install_search_all_sources")
                  ? Role.EXTRA
                  : Role.EXPLICIT;
          for (Table entry : file.tables("source")) {
            String name = entry.textIfAny("name").orElse("");
            String url = settings.expand(entry.text("url"));
            Optional<Index> index =
                Optional.of(ToolSettings.index(url, settings.folder(), file.file()))
                    .flatMap(
                        own -> own.isSamePlace(publicIndex.get()) ? mirror() : Optional.of(own));
            sources.add(
                new IndexSource(name, index, sources.isEmpty() ? Role.MAIN : further)
                    .pinning(settings.pinned(groups, "index", name)));
          }
        });
    return sources.isEmpty() ? List.of(new IndexSource("pypi", mirror(), Role.MAIN)) : sources;
  }

  private Optional<Index> mirror() {
    return settings
        .variable("PIPENV_PYPI_MIRROR")
        .map(url -> ToolSettings.index(url, settings.folder(), "PIPENV_PYPI_MIRROR"));
  }
}
