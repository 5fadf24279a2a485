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
import org.asaman.engine.buildenv.resolver.PublicIndex;
import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.LockedPins;
import org.asaman.engine.plan.packagemanager.ManagerSettings;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.BuildHost;
import org.asaman.formats.applock.InputReader;
import org.asaman.formats.requirements.RequirementLine;

/// Collects the indexes that the projects of a run have configured.
final class ProjectIndexes {
  private ProjectIndexes() {}

  static List<IndexSource> read(
      BuildRequest request,
      List<RequirementLine> lines,
      BuildHost host,
      Map<String, String> markers) {
    if (request.index().noIndex() || request.bundle().isPresent()) {
      return List.of();
    }
    PublicIndex publicIndex = new PublicIndex(host.uv(), host.files());
    List<Path> files = new ArrayList<>();
    request.requirements().stream().map(InputReader::withUsualName).forEach(files::add);
    request.projects().forEach(folder -> files.add(folder.resolve("pyproject.toml")));
    if (files.isEmpty()) {
      files.add(Path.of("pyproject.toml"));
    }
    return LockedPins.apply(
        files.stream()
            .flatMap(file ->
                ManagerSettings.indexes(file, host.environment(), markers, publicIndex).stream())
            .map(source ->
                isThisServer(source, request.index().ownPort()) ? source.withoutAddress() : source)
            .distinct()
            .toList(),
        lines);
  }

  /// A project that installs from `asaman serve` names it as its index. The server must not ask
  /// itself.
  private static boolean isThisServer(IndexSource source, OptionalInt port) {
    return source
        .index()
        .map(Index::url)
        .filter(url ->
            url.getHost() != null
                && port.equals(OptionalInt.of(port(url)))
                && isThisMachine(url.getHost()))
        .isPresent();
  }

  private static int port(URI url) {
    return url.getPort() >= 0 ? url.getPort() : "https".equals(url.getScheme()) ? 443 : 80;
  }

  private static boolean isThisMachine(String host) {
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
