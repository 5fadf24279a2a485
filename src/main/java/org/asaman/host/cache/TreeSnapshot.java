package org.asaman.host.cache;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileChangeProbe;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.UnixFileStat;

/// The state of a file, or of a folder with everything in it. Comparing two snapshots detects
/// changes without reading any file's content.
///
/// @param rootType the type of the top-level path, such as `missing` (see
///   [FileChangeProbe.FileType])
/// @param stats the state of each real path. A program cannot set a ctime, and a folder gets a new
///   one when an entry is added or removed
/// @param changeTimes the ctime of each of these paths, or of its target if the path is a link
public record TreeSnapshot(
    String rootType, Map<Path, UnixFileStat> stats, Map<Path, Long> changeTimes) {
  /// Takes a snapshot of `root`. Returns empty if the file system has no ctimes, or if they are too
  /// coarse to reveal a later change.
  public static Optional<TreeSnapshot> take(Path root) {
    return take(InputFile.asOfNow(root));
  }

  static Optional<TreeSnapshot> take(InputFile root) {
    Map<Path, UnixFileStat> stats = new LinkedHashMap<>();
    try {
      if (root.exists() && !addTree(root.realPath(), root.stat().orElseThrow(), stats)) {
        return Optional.empty();
      }
      Map<Path, Long> changeTimes = new LinkedHashMap<>();
      for (var entry : stats.entrySet()) {
        Path path = entry.getKey();
        UnixFileStat stat = entry.getValue();
        changeTimes.put(
            path, (stat.isSymlink() ? UnixFileStat.of(path.toRealPath()) : stat).ctime());
      }
      return Optional.of(new TreeSnapshot(root.describeType(), stats, changeTimes));
    } catch (IOException | DirectoryIteratorException _) {
      return Optional.empty();
    }
  }

  /// Returns false if a ctime is unreliable.
  private static boolean addTree(Path path, UnixFileStat stat, Map<Path, UnixFileStat> stats)
      throws IOException {
    stats.put(path, stat);
    if (stat.isDirectory()) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
        for (Path entry : entries) {
          if (!addTree(entry, UnixFileStat.of(entry), stats)) {
            return false;
          }
        }
      }
    }
    return stat.hasReliableCtime();
  }

  /// Returns the paths that were added, changed or removed since `earlier`, except for folders.
  Stream<Path> listChangedFiles(TreeSnapshot earlier) {
    return Stream.concat(stats.keySet().stream(), earlier.stats.keySet().stream())
        .filter(path -> !Objects.equals(stats.get(path), earlier.stats.get(path)))
        .filter(path ->
            !stats.containsKey(path) || !Objects.requireNonNull(stats.get(path)).isDirectory());
  }
}
