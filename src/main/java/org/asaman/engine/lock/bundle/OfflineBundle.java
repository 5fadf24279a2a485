package org.asaman.engine.lock.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockReader;
import org.asaman.engine.lock.file.BuildLockWriter;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SentenceFragments;
import org.asaman.formats.toml.TomlTableReader;

/// Reads and writes offline bundles: tar archives with a build lock and every file that its builds
/// need.
///
/// A bundle contains `lock.build.toml` and folders such as `sdists`, `wheels` and `sources`. The
/// file names in these folders are only informative, because files are looked up by hash.
public final class OfflineBundle {
  static final String LOCK_FILE_NAME = "lock.build.toml";

  /// The size limit is generous, because one bundle holds the archives of all packages.
  private static final ArchiveLimits LIMITS = new ArchiveLimits(64L << 30, 100_000, 1000);

  private OfflineBundle() {}

  /// Atomically writes an offline bundle to `target`. The bundle is a tar archive that holds the
  /// build lock file and the given files.
  ///
  /// @param files maps each path in the archive to the digest of a cached file
  public static void write(
      Path target,
      BuildLock lock,
      SortedMap<String, Digest> files,
      long mtimeSeconds,
      DiskCacheStore store) {
    SortedMap<String, Item> members = new TreeMap<>();
    files.forEach((name, digest) -> members.put(name, new Item.File(store.verifiedPath(digest))));
    Digest lockDigest = store.putText(BuildLockWriter.renderPortable(lock));
    members.put(LOCK_FILE_NAME, new Item.File(store.verifiedPath(lockDigest)));
    ExceptionTranslator.write(
        target,
        Hint.of("pass another output file with `-o`"),
        () ->
            AtomicFile.write(
                target, out -> CanonicalTarGzWriter.writeTar(out, members, mtimeSeconds)));
  }

  /// Copies a bundle's files into the cache, and returns its build lock. Throws if the lock or a
  /// required sdist is missing.
  public static BuildLock importIntoCache(Path bundle, DiskCacheStore store) {
    try {
      return importFiles(bundle, store);
    } catch (AsamanException e) {
      if (e.problem()
          instanceof Problem.BadArchive(String archive, String member, String reason, _)) {
        Message explanation =
            Message.of(
                    "cannot use the bundle " + archive,
                    Hint.of("create the bundle again with `asaman bundle`"))
                .withCause(SentenceFragments.aboutMember(member, reason));
        throw new AsamanException(
            new Problem.BadArchive(archive, member, reason, Optional.of(explanation)), e);
      }
      throw e;
    }
  }

  private static BuildLock importFiles(Path bundle, DiskCacheStore store) {
    CacheImporter importer = new CacheImporter(bundle, store);
    SourceArchiveReader.readTar(bundle, LIMITS, importer);
    String displayName = bundle + ": " + LOCK_FILE_NAME;
    String text =
        importer
            .lockDigest
            .filter(digest -> digest.size() <= TomlTableReader.MAX_LOCK_BYTES)
            .map(store::readText)
            .orElseThrow(() ->
                AsamanException.badArchive(
                    bundle, "", "has no usable build lock (" + LOCK_FILE_NAME + ")"));
    BuildLock lock =
        BuildLockReader.read(
                displayName, text, bundle.toAbsolutePath().resolveSibling("").normalize())
            .first();
    Stream.concat(lock.packages().values().stream(), lock.requestedPackages().stream())
        .forEach(entry -> {
          String hash = entry.sdist().digest().orElseThrow().hash();
          if ((entry.requested() || lock.fromSource()) && !importer.hashes.contains(hash)) {
            throw AsamanException.badArchive(
                bundle, "", "is missing the sdist of " + entry.release());
          }
        });
    return lock;
  }

  private static final class CacheImporter implements ArchiveMemberSink {
    private final Path bundle;
    private final DiskCacheStore store;
    private final Set<String> hashes = new HashSet<>();
    private Optional<Digest> lockDigest = Optional.empty();

    CacheImporter(Path bundle, DiskCacheStore store) {
      this.bundle = bundle;
      this.store = store;
    }

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      Digest digest = store.put(content);
      if (path.equals(LOCK_FILE_NAME)) {
        lockDigest = Optional.of(digest);
      } else {
        store.indexBySha256(digest);
        hashes.add(digest.hash());
      }
    }

    @Override
    public void symlink(String path, String target) {
      throw AsamanException.badArchive(bundle, path, "is a link, expected a regular file");
    }

    @Override
    public void hardLink(String path, String target) {
      throw AsamanException.badArchive(bundle, path, "is a link, expected a regular file");
    }
  }
}
