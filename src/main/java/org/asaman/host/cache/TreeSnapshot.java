package org.asaman.host.cache;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.UnixFileStat;

/// The state of a file, or of a folder with everything in it. Comparing two snapshots detects
/// changes without reading any file's content.
///
/// @param rootType the type of the top-level path, such as `missing` (see
///   [FileChangeProbe.FileType])
/// @param stats the state of each real path, the top-level one first. A program cannot set a ctime,
///   and a folder gets a new one when an entry is added or removed
/// @param linkTimes the ctime of the target of each link, or 0 for a broken link
public record TreeSnapshot(
    String rootType, SequencedMap<Path, UnixFileStat> stats, Map<Path, Long> linkTimes) {
  /// Takes a snapshot of `root`. Returns empty if the file system has no ctimes, or if they are too
  /// coarse to reveal a later change.
  public static Optional<TreeSnapshot> take(Path root) {
    return take(InputFile.asOfNow(root));
  }

  static Optional<TreeSnapshot> take(InputFile root) {
    return new Scan(Map.of(), _ -> true).run(root);
  }

  /// Takes a new snapshot of a folder, but looks again only at its subfolders, at new files, and at
  /// the files that the caller may have changed. Any other file keeps its state, so a later run
  /// still notices if it has changed.
  Optional<TreeSnapshot> refresh(Path root, Predicate<Path> mayHaveChanged) {
    return new Scan(stats, mayHaveChanged).run(InputFile.asOfNow(root));
  }

  /// Returns the ctime of a path of this snapshot, or of its target if the path is a link.
  public long changeTime(Path path, UnixFileStat stat) {
    return stat.isSymlink() ? Objects.requireNonNull(linkTimes.get(path)) : stat.ctime();
  }

  /// Returns the paths that were added, changed or removed since `earlier`, except for folders.
  Stream<Path> listChangedFiles(TreeSnapshot earlier) {
    return Stream.concat(
        stats.entrySet().stream()
            .filter(entry ->
                !entry.getValue().isDirectory()
                    && !entry.getValue().equals(earlier.stats.get(entry.getKey())))
            .map(Map.Entry::getKey),
        earlier.stats.keySet().stream().filter(path -> !stats.containsKey(path)));
  }

  private static final class Scan {
    private final Map<Path, UnixFileStat> earlier;
    private final Predicate<Path> mayHaveChanged;
    private final Map<Path, List<Path>> earlierEntries = new HashMap<>();
    private final SequencedMap<Path, UnixFileStat> stats = new LinkedHashMap<>();
    private final Map<Path, Long> linkTimes = new LinkedHashMap<>();

    Scan(Map<Path, UnixFileStat> earlier, Predicate<Path> mayHaveChanged) {
      this.earlier = earlier;
      this.mayHaveChanged = mayHaveChanged;
      for (Path path : earlier.keySet()) {
        earlierEntries.computeIfAbsent(path.getParent(), _ -> new ArrayList<>()).add(path);
      }
    }

    Optional<TreeSnapshot> run(InputFile root) {
      try {
        return root.exists() && !add(root.realPath(), root.stat().orElseThrow())
            ? Optional.empty()
            : Optional.of(new TreeSnapshot(root.describeType(), stats, linkTimes));
      } catch (IOException | DirectoryIteratorException _) {
        return Optional.empty();
      }
    }

    /// Returns false if a ctime is unreliable.
    private boolean add(Path path, UnixFileStat stat) throws IOException {
      stats.put(path, stat);
      if (stat.isSymlink()) {
        linkTimes.put(path, InputFile.asOfNow(path).stat().orElse(UnixFileStat.NONE).ctime());
      } else if (stat.isDirectory()) {
        for (Path entry :
            stat.equals(earlier.get(path)) && !mayHaveChanged.test(path)
                ? earlierEntries.getOrDefault(path, List.of())
                : list(path)) {
          UnixFileStat old = earlier.get(entry);
          boolean isKnown = old != null && !old.isDirectory() && !mayHaveChanged.test(entry);
          if (!add(entry, isKnown ? Objects.requireNonNull(old) : UnixFileStat.of(entry))) {
            return false;
          }
        }
      }
      return stat.hasReliableCtime();
    }

    private static List<Path> list(Path folder) throws IOException {
      List<Path> entries = new ArrayList<>();
      try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
        stream.forEach(entries::add);
      }
      return entries;
    }
  }
}
