package org.asaman.engine.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.asaman.engine.build.BuildHost;
import org.asaman.engine.environment.PublicIndex;
import org.asaman.engine.index.IndexSource;
import org.asaman.engine.index.LockedPins;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.store.HostFiles;
import org.asaman.formats.otherlocks.InputReader;

/// Collects the indexes that the projects of a run have configured.
final class ProjectIndexes {
  private ProjectIndexes() {}

  static List<IndexSource> read(
      BuildRequest request,
      List<RequirementsInput> inputs,
      BuildHost host,
      Map<String, String> markers) {
    if (request.index().noIndex() || request.bundle().isPresent()) {
      return List.of();
    }
    PublicIndex publicIndex = new PublicIndex(host.uv(), HostFiles.remembered(host.store()));
    List<Path> files = new ArrayList<>();
    inputs.stream()
        .map(RequirementsInput::path)
        .map(InputReader::withUsualName)
        .forEach(files::add);
    request.projects().forEach(folder -> files.add(folder.resolve("pyproject.toml")));
    if (files.isEmpty()) {
      files.add(Path.of("pyproject.toml"));
    }
    return LockedPins.apply(
        files.stream()
            .flatMap(file ->
                ToolSettings.indexes(file, host.environment(), markers, publicIndex).stream())
            .distinct()
            .toList(),
        inputs.stream().flatMap(input -> input.lines().stream()).toList());
  }
}
