package org.asaman.engine.index.settings;

import org.asaman.engine.index.http.Urls;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.FileSnapshot;

/// What the command line and the requirements files say about indexes; all of it wins over pip's
/// configuration.
public record IndexOptions(
    Optional<IndexUrl> index,
    List<IndexUrl> extraIndexes,
    List<String> trustedHosts,
    boolean noIndex,
    List<URI> findLinks,
    List<ConfiguredIndex> sources) {
  /// Names no index, and no other place with files.
  public static final IndexOptions NO_INDEX =
      new IndexOptions(
          Optional.empty(), List.of(), List.of(), /* noIndex= */ true, List.of(), List.of());

  /// A location as `--find-links` and `--index-url` take it: an address, or a path on this machine.
  public static URI location(String text) {
    return Urls.parseUrlOrPath(text);
  }

  /// The folder on this machine that such a location names, if it names one.
  public static Optional<Path> folder(URI location) {
    return path(location).filter(FileSnapshot::isDirectory);
  }

  /// The same for any path, which need not exist.
  public static Optional<Path> path(URI location) {
    return Optional.of(location).filter(Urls::isFile).map(Urls::toPath);
  }

  /// The address of a file below such a location.
  public static URI below(String location, String path) {
    try {
      String start = Urls.parseUrlOrPath(location).toString().replaceFirst("/*$", "/");
      return Urls.parse(start + path.replace("+", "%2B"));
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.IndexFailed(location, String.valueOf(e.getMessage()), ""), e);
    }
  }
}
