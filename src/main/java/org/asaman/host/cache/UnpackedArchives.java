package org.asaman.host.cache;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.PerKeyMutex;

/// The source archives that this run has unpacked, so that it unpacks each of them once. Beyond
/// [#MAX_BYTES], it drops those that it has not used for longest.
public final class UnpackedArchives {
  private static final long MAX_BYTES = 1L << 30;

  private record Key(
      Path file, long inode, long size, long mtime, String format, boolean isCaseSensitive) {}

  private final DiskCacheStore store;
  private final PerRunTempDirectory folder;
  private final PerKeyMutex<Path> locks = new PerKeyMutex<>();
  private final SequencedMap<Key, UnpackedArchive> archives = new LinkedHashMap<>();
  private long weight;

  UnpackedArchives(DiskCacheStore store, PerRunTempDirectory folder) {
    this.store = store;
    this.folder = folder;
  }

  /// Returns an archive's content, which the caller must close.
  ///
  /// @param fileName determines the format, and appears in errors
  /// @param isCaseSensitive whether the archive may have both `readme` and `README`
  /// @throws AsamanException if the archive is malformed or too large
  public UnpackedArchive open(String fileName, Path file, boolean isCaseSensitive) {
    ZipArchive.requireFile(file);
    UnixFileStat stat = ExceptionTranslator.read(file, () -> UnixFileStat.ofTarget(file));
    // A blob's name is its hash, and on Windows its time changes with each use.
    Key key =
        new Key(
            file,
            stat.inode(),
            stat.size(),
            store.identify(file).isPresent() ? 0 : stat.mtime(),
            ArchiveFileExtensions.genericSdistName(fileName),
            isCaseSensitive);
    return ParallelTasks.withLock(
        locks.forKey(file),
        () ->
            find(key)
                .orElseGet(() ->
                    keep(
                        key,
                        new UnpackedArchive(
                            folder.newFilePath(),
                            sink ->
                                SourceArchiveReader.read(
                                    fileName, file, isCaseSensitive, ArchiveLimits.DEFAULT, sink),
                            store))));
  }

  private synchronized Optional<UnpackedArchive> find(Key key) {
    Optional<UnpackedArchive> known = Optional.ofNullable(archives.get(key));
    known.ifPresent(archive -> archives.putLast(key, archive));
    return known.map(UnpackedArchive::share);
  }

  private synchronized UnpackedArchive keep(Key key, UnpackedArchive archive) {
    shrinkTo(MAX_BYTES - archive.weight());
    archives.put(key, archive.share());
    weight += archive.weight();
    return archive;
  }

  synchronized void shrinkTo(long maxWeight) {
    while (weight > maxWeight && !archives.isEmpty()) {
      try (UnpackedArchive oldest = archives.pollFirstEntry().getValue()) {
        weight -= oldest.weight();
      }
    }
  }
}
