package org.asaman.host.index;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;

/// Lists the archives at `--find-links` locations, which may be folders, HTML pages or single
/// files.
final class FindLinksReader {
  private final List<URI> locations;
  private final Supplier<IndexHttpClient> httpClient;
  private final Lazy<List<DistributionFile>> files = new Lazy<>(this::listAllLocations);

  FindLinksReader(List<URI> locations, Supplier<IndexHttpClient> httpClient) {
    this.locations = locations;
    this.httpClient = httpClient;
  }

  /// Returns a project's wheels and sdists at the `--find-links` locations. Hashes are computed for
  /// local files.
  List<DistributionFile> findFiles(ProjectName project) {
    return files.get().stream()
        .filter(file -> file.version(project).isPresent())
        .map(file -> Urls.isFile(file.url()) ? hashLocalFile(file) : file)
        .toList();
  }

  boolean includesAll(List<URI> otherLocations) {
    return locations.containsAll(otherLocations);
  }

  List<String> displayLocations() {
    return locations.stream().map(Urls::redact).toList();
  }

  private List<DistributionFile> listAllLocations() {
    return locations.stream().flatMap(location -> listLocation(location).stream()).toList();
  }

  private List<DistributionFile> listLocation(URI location) {
    if (Urls.isFile(location)) {
      Path path = Urls.toPath(location);
      if (FileAccessTracker.isDirectory(path)) {
        return listFolder(path);
      }
      if (!FileAccessTracker.isRegularFile(path)) {
        throw AsamanException.badFile(
            path, "file or directory not found", Hint.of("check the `--find-links` path"));
      }
      if (!path.toString().matches(".*\\.html?")) {
        return List.of(DistributionFile.of(path.toUri()));
      }
    }
    return httpClient
        .get()
        .fetchPage(location, new IndexPageReader(IndexPageVersionFilter.ALL, Map.of()), () -> false)
        .map(IndexPageReader.Listing::files)
        .orElseThrow(() ->
            NetworkErrorClassifier.requestError(
                location,
                ReasonCode.MISSING_FIND_LINKS.with(),
                Message.of("page not found", Hint.of("check the `--find-links` URL"))));
  }

  static List<DistributionFile> listFolder(Path folder) {
    return ExceptionTranslator.read(folder, () -> DirectoryLister.list(folder)).stream()
        .filter(FileAccessTracker::isRegularFile)
        .map(file -> DistributionFile.of(file.toUri()))
        .toList();
  }

  private DistributionFile hashLocalFile(DistributionFile file) {
    Path path = Urls.toPath(file.url());
    if (!locations.contains(file.url())) {
      UnixFileOwnership.requireTrusted(path, path.resolveSibling(""));
    }
    return new DistributionFile(
        file.filename(),
        file.url(),
        FileHasher.hashFile(path, FileHasher.ALGORITHMS),
        Optional.empty(),
        OptionalLong.of(path.toFile().length()));
  }
}
