package org.asaman.engine.host.cache;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.asaman.engine.host.files.UnixFileStat;
import org.asaman.formats.snapshot.FileChangeProbe;

/// The state of a file, or of a folder with everything in it. Comparing two snapshots detects
/// changes without reading any file's content.
///
/// @param rootType the type of the top-level path, such as `missing` (see
///   [FileChangeProbe.FileType])
/// @param changeTimes the ctime of each path in nanoseconds. A program cannot set a ctime, and a
///   folder gets a new one when an entry is added or removed
public record TreeSnapshot(String rootType, Map<String, Long> changeTimes) {
  /// Takes a snapshot of `root`. Returns empty if the file system has no ctimes, or if they are too
  /// coarse to reveal a later change.
  static Optional<TreeSnapshot> take(Path root) {
    String rootType = new FileChangeProbe.FileType(root).describeType();
    if (!Files.exists(root)) {
      return Optional.of(new TreeSnapshot(rootType, Map.of()));
    }
    Map<String, Long> changeTimes = new LinkedHashMap<>();
    Instant recentCutoff = Instant.now().minus(UnixFileStat.TIMESTAMP_GRANULARITY);
    try (Stream<Path> files = Files.walk(root.toRealPath())) {
      for (Path file : files.toList()) {
        FileTime ctime = (FileTime) Files.getAttribute(file, "unix:ctime");
        long nanos = ctime.to(TimeUnit.NANOSECONDS);
        if (nanos % TimeUnit.SECONDS.toNanos(1) == 0 && ctime.toInstant().isAfter(recentCutoff)) {
          // The file was just modified, and its timestamps have only whole seconds. A second change
          // within the same second would go unnoticed.
          return Optional.empty();
        }
        changeTimes.put(file.toString(), nanos);
      }
      return Optional.of(new TreeSnapshot(rootType, changeTimes));
    } catch (IOException | UncheckedIOException | UnsupportedOperationException _) {
      return Optional.empty();
    }
  }

  /// Returns the paths that were added, changed or removed since `earlier`, except for folders.
  Stream<Path> listChangedFiles(TreeSnapshot earlier) {
    return Stream.concat(changeTimes.keySet().stream(), earlier.changeTimes.keySet().stream())
        .filter(path -> !Objects.equals(changeTimes.get(path), earlier.changeTimes.get(path)))
        .map(Path::of)
        .filter(path -> !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS));
  }
}
