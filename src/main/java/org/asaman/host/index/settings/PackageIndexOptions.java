package org.asaman.host.index.settings;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.index.http.Urls;

/// The index options from the command line and requirements files. They take precedence over pip's
/// configuration.
///
/// @param configuredIndexes the indexes in the settings of uv, Poetry, PDM or Pipenv
public record PackageIndexOptions(
    Optional<IndexUrl> index,
    List<IndexUrl> extraIndexes,
    List<String> trustedHosts,
    boolean noIndex,
    List<URI> findLinks,
    List<ConfiguredPackageIndex> configuredIndexes) {
  /// The options for `--no-index` without any `--find-links`.
  public static final PackageIndexOptions NO_INDEX =
      new PackageIndexOptions(
          Optional.empty(), List.of(), List.of(), /* noIndex= */ true, List.of(), List.of());

  /// Parses a value of `--find-links` or `--index-url`, which is a URL or a local path.
  public static URI parseLocation(String text) {
    return Urls.parseUrlOrPath(text);
  }

  /// Returns the path of a `file:` URL, if it is an existing folder.
  public static Optional<Path> localFolder(URI location) {
    return localPath(location).filter(FileAccessTracker::isDirectory);
  }

  /// Returns the path of a `file:` URL, or empty for any other URL. The path need not exist.
  public static Optional<Path> localPath(URI location) {
    return Optional.of(location).filter(Urls::isFile).map(Urls::toPath);
  }

  /// Returns the URL of `path` under `location`, which is a base URL or a local folder.
  public static URI resolveUrl(String location, String path) {
    try {
      String baseUrl = Urls.parseUrlOrPath(location).toString().replaceFirst("/*$", "/");
      return Urls.parse(baseUrl + path.replace("+", "%2B"));
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.IndexFailed(location, String.valueOf(e.getMessage())), e);
    }
  }
}
