package org.asaman.build.lock.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockReader;
import org.asaman.build.lock.file.BuildLockWriter;
import org.asaman.build.lock.file.MultiTargetBuildLock;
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
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.git.GitObjectImporter;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;

/// An offline bundle: a tar archive with a build lock and every file that its builds need.
///
/// A bundle contains `lock.build.toml` and folders such as `sdists`, `wheels` and `sources`. It is
/// untrusted, so files are looked up by hash. Only `asaman build` reads its lock.
public final class OfflineBundle {
  public static final Hint CREATE_AGAIN_HINT =
      Hint.of("create the bundle again with `asaman bundle`");

  /// The folder for the commits of crates. Each archive is named after its commit id.
  public static final String COMMITS_FOLDER = "commits";

  static final String LOCK_FILE_NAME = "lock.build.toml";

  /// The size limit is generous, because one bundle holds the archives of all packages.
  private static final ArchiveLimits LIMITS = new ArchiveLimits(64L << 30, 100_000, 1000);

  private static final Pattern MEMBER_PATH = Pattern.compile("([^/]+)/([0-9a-f]{64})/([^/]+)");

  private final Path file;
  private final DiskCacheStore store;
  private final Set<String> hashes = new HashSet<>();
  private final List<DistributionFile> sdists = new ArrayList<>();
  private Optional<Digest> lockDigest = Optional.empty();

  private OfflineBundle(Path file, DiskCacheStore store) {
    this.file = file;
    this.store = store;
  }

  /// Returns the path of a file in a bundle. It includes the hash, so files with the same name do
  /// not collide.
  public static String memberPath(String folder, String name, Digest digest) {
    return folder + "/" + digest.hash() + "/" + name;
  }

  /// Atomically writes an offline bundle to `target`.
  ///
  /// @param files maps each path in the archive to the digest of a cached file
  public static void write(
      Path target,
      MultiTargetBuildLock lock,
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

  /// Copies a bundle's files into the cache. Online runs see nothing that this run concludes from
  /// then on.
  public static OfflineBundle importIntoCache(Path file, DiskCacheStore store) {
    store.separateOfflineValues();
    OfflineBundle bundle = new OfflineBundle(file, store);
    try {
      SourceArchiveReader.readTar(file, LIMITS, bundle.new CacheImporter());
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive(_, String member, String reason, _)) {
        throw new AsamanException(bundle.unusable(member, reason), e);
      }
      throw e;
    }
    return bundle;
  }

  public Path file() {
    return file;
  }

  public boolean has(String sha256) {
    return hashes.contains(sha256);
  }

  /// Returns the sdist of a requirement, if the bundle has one with a hash that the requirement
  /// lists. The bundle's name for it only gives the format.
  public Optional<DistributionFile> findSdist(RequirementLine line) {
    List<Hash> allowedHashes = line.sdistHashes();
    return sdists.stream()
        .filter(sdist -> line.project().flatMap(sdist::version).isPresent() && !sdist.isWheel())
        .filter(sdist ->
            !allowedHashes.isEmpty()
                && FileHasher.matchesAny(
                    store.verifiedPath(sdist.digest().orElseThrow()), allowedHashes))
        .findFirst();
  }

  /// Returns the build lock of a bundle for one target, and throws if a required sdist is missing.
  /// Returns empty for a bundle of several targets, which needs the project's lock.
  public Optional<BuildLock> readSingleTargetLock() {
    Optional<Digest> digest =
        lockDigest.filter(found -> found.size() <= TomlTableReader.MAX_LOCK_BYTES);
    if (digest.isEmpty()) {
      throw new AsamanException(unusable("", "has no usable build lock (" + LOCK_FILE_NAME + ")"));
    }
    Path folder = file.toAbsolutePath().resolveSibling("").normalize();
    MultiTargetBuildLock locks =
        BuildLockReader.read(file + ": " + LOCK_FILE_NAME, store.readText(digest.get()), folder);
    if (locks.locks().size() > 1) {
      return Optional.empty();
    }
    BuildLock lock = locks.first();
    Stream.concat(lock.packages().values().stream(), lock.requestedPackages().stream())
        .forEach(entry -> {
          if ((entry.requested() || lock.fromSource())
              && !has(entry.sdist().digest().orElseThrow().hash())) {
            throw new AsamanException(unusable("", "is missing the sdist of " + entry.release()));
          }
        });
    return Optional.of(lock);
  }

  private Problem unusable(String member, String reason) {
    Message explanation =
        Message.of("cannot use the bundle " + file, CREATE_AGAIN_HINT)
            .withCause(SentenceFragments.aboutMember(member, reason));
    return new Problem.BadArchive(file.toString(), member, reason, Optional.of(explanation));
  }

  private final class CacheImporter implements ArchiveMemberSink {
    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      Digest digest = store.put(content);
      if (path.equals(LOCK_FILE_NAME)) {
        lockDigest = Optional.of(digest);
        return;
      }
      store.indexBySha256(digest);
      hashes.add(digest.hash());
      Matcher member = MEMBER_PATH.matcher(path);
      if (!member.matches()) {
        return;
      }
      if (!member.group(2).equals(digest.hash())) {
        throw AsamanException.badArchive(
            file, path, "is damaged: it does not have the hash in its path");
      }
      String name = member.group(3);
      if (member.group(1).equals(COMMITS_FOLDER)) {
        GitObjectImporter.offerArchive(store, name.replace(".tar.gz", ""), digest);
      } else if (member.group(1).equals("sdists") && DistributionFile.isValidFileName(name)) {
        sdists.add(DistributionFile.of(name, file.toUri(), digest, Optional.empty()));
      }
    }

    @Override
    public void symlink(String path, String target) {
      throw AsamanException.badArchive(file, path, "is a link, expected a regular file");
    }

    @Override
    public void hardLink(String path, String target) {
      throw AsamanException.badArchive(file, path, "is a link, expected a regular file");
    }
  }
}
