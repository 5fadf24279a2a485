package org.asaman.engine.plan;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.asaman.engine.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageToIndexPinner;
import org.asaman.engine.plan.packagemanager.PackageManagerSettings;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.toolchain.SharedBuildResources;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.requirements.RequirementLine;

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
    return PackageToIndexPinner.apply(
        files.stream()
            .flatMap(file ->
                PackageManagerSettings.readIndexes(
                    file, resources.environment(), markers, defaultIndex)
                    .stream())
            .map(configuredIndex ->
                isThisServer(configuredIndex, request.index().servePort())
                    ? configuredIndex.withoutUrl()
                    : configuredIndex)
            .distinct()
            .toList(),
        lines);
  }

  /// Returns true if the index URL points to this `asaman serve` process. Such an index must be
  /// skipped, or the server would send requests to itself.
  private static boolean isThisServer(
      ConfiguredPackageIndex configuredIndex, OptionalInt serverPort) {
    return configuredIndex
        .index()
        .map(IndexUrl::url)
        .filter(url ->
            url.getHost() != null
                && serverPort.equals(OptionalInt.of(effectivePort(url)))
                && isLocalHost(url.getHost()))
        .isPresent();
  }

  private static int effectivePort(URI url) {
    return url.getPort() >= 0 ? url.getPort() : "https".equals(url.getScheme()) ? 443 : 80;
  }

  private static boolean isLocalHost(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      return false;
    }
  }
}
