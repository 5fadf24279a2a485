package org.asaman.engine.lock.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockReader;
import org.asaman.engine.lock.file.BuildLockWriter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.toml.TomlTableReader;

/// A tar archive that holds a lock and the files that it names: all that its builds need.
///
/// `lock.build.toml` stands beside the folders `sdists`, `wheels` and `sources`. Names in them are
/// for people: files are found by their hashes.
public final class OfflineBundle {
  static final String LOCK = "lock.build.toml";

  /// A bundle holds packed files: it may be as large as they are.
  private static final ArchiveLimits LIMITS = new ArchiveLimits(64L << 30, 100_000, 1000);

  private OfflineBundle() {}

  /// Writes a bundle as a whole or not at all.
  ///
  /// @param files contents of the store by the names that they have in the bundle
  public static void write(
      Path target, BuildLock lock, SortedMap<String, Digest> files, long seconds, CacheStore store) {
    SortedMap<String, Item> members = new TreeMap<>();
    files.forEach((name, digest) -> members.put(name, new Item.File(store.verifiedPath(digest))));
    Digest text = store.putText(BuildLockWriter.portable(lock));
    members.put(LOCK, new Item.File(store.verifiedPath(text)));
    ExceptionTranslator.write(
        target,
        "name another file with -o",
        () -> AtomicFile.write(target, out -> CanonicalTarGzWriter.writeTar(out, members, seconds)));
  }

  /// Takes the files of a bundle into the store and gives its lock, of which every sdist must be
  /// there.
  public static BuildLock take(Path bundle, CacheStore store) {
    Taking taking = new Taking(bundle, store);
    SourceArchiveReader.readTar(bundle, LIMITS, taking);
    String shown = bundle + ": " + LOCK;
    String text =
        taking
            .lock
            .filter(digest -> digest.size() <= TomlTableReader.LOCK_LIMIT)
            .map(store::readText)
            .orElseThrow(() ->
                AsamanException.badArchive(
                    bundle, "", "holds no lock: it was not made by asaman bundle"));
    BuildLock lock =
        BuildLockReader.read(shown, text, bundle.toAbsolutePath().resolveSibling("").normalize())
            .first();
    lock.packages()
        .values()
        .forEach(locked -> {
          String hash = locked.sdist().digest().orElseThrow().hash();
          if ((locked.requested() || lock.fromSource()) && !taking.hashes.contains(hash)) {
            throw AsamanException.badArchive(
                bundle, "", "lacks the sdist of " + locked.release() + "; create the bundle again");
          }
        });
    return lock;
  }

  private static final class Taking implements ArchiveMemberSink {
    private final Path bundle;
    private final CacheStore store;
    private final Set<String> hashes = new HashSet<>();
    private Optional<Digest> lock = Optional.empty();

    Taking(Path bundle, CacheStore store) {
      this.bundle = bundle;
      this.store = store;
    }

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      Digest digest = store.put(content);
      if (path.equals(LOCK)) {
        lock = Optional.of(digest);
      } else {
        store.indexBySha256(digest);
        hashes.add(digest.hash());
      }
    }

    @Override
    public void symlink(String path, String target) {
      throw AsamanException.badArchive(bundle, path, "is a link, and a bundle holds files only");
    }

    @Override
    public void hardLink(String path, String existing) {
      throw AsamanException.badArchive(bundle, path, "is a link, and a bundle holds files only");
    }
  }
}
