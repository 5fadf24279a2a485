package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.asaman.build.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageToIndexPinner;
import org.asaman.host.packagemanager.PackageManagerSettings;

/// Collects the package indexes that the user's projects configure, for example in
/// `[[tool.uv.index]]`.
final class ProjectPackageIndexCollector {
  private ProjectPackageIndexCollector() {}

  static List<ConfiguredPackageIndex> collect(
      BuildRequest request,
      List<RequirementLine> lines,
      SharedBuildResources resources,
      Map<String, String> markers) {
    if (request.index().noIndex() || request.bundle().isPresent()) {
      return List.of();
    }
    DefaultIndexUrlSupplier defaultIndex =
        new DefaultIndexUrlSupplier(resources.uv(), resources.fileCache());
    List<Path> files = new ArrayList<>();
    request.requirements().stream()
        .map(DependencyFileReader::withStandardLockName)
        .forEach(files::add);
    request.projects().forEach(folder -> files.add(folder.resolve("pyproject.toml")));
    if (files.isEmpty()) {
      files.add(Path.of("pyproject.toml"));
    }
    OwnServerFilter ownServer = new OwnServerFilter(request.index().servePort());
    return PackageToIndexPinner.apply(
        files.stream()
            .flatMap(file ->
                PackageManagerSettings.readIndexes(
                    file, resources.environment(), markers, defaultIndex)
                    .stream())
            .map(configuredIndex ->
                configuredIndex.index().map(IndexUrl::url).filter(ownServer::matches).isPresent()
                    ? configuredIndex.withoutUrl()
                    : configuredIndex)
            .distinct()
            .toList(),
        lines);
  }
}
