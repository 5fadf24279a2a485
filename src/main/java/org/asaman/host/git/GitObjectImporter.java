package org.asaman.host.git;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.InflaterInputStream;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// Fills empty clones with the git objects of an archived checkout, so that a commit can be checked
/// out again without a network.
///
/// The archive is untrusted. An object counts only if it has the hash that names it, and all other
/// members are ignored. So a commit id gives the same files as it does online, or none.
public final class GitObjectImporter implements ArchiveMemberSink {
  private static final Pattern OBJECT_PATH =
      Pattern.compile(".*/\\.git/objects/([0-9a-f]{2})/([0-9a-f]{38}|[0-9a-f]{62})");
  private static final int MAX_OBJECT_BYTES = GitCheckoutWriter.MAX_FILE_BYTES + (1 << 20);

  private final GitCloneCache cache;
  private final Path clones;

  private GitObjectImporter(GitCloneCache cache) {
    this.cache = cache;
    this.clones = cache.store().createTempFolder("commit");
  }

  /// Returns a copy of `cache` whose repositories have only the objects of `archive`, and fetch
  /// nothing.
  ///
  /// @param archive a `.tar.gz` of what [GitCheckoutWriter] wrote, with its `.git` folders
  public static GitCloneCache importArchive(
      GitCloneCache cache, String displayName, Digest archive) {
    GitObjectImporter importer = new GitObjectImporter(cache);
    Path _ = importer.cloneFor(GitObjectFormat.SHA1);
    SourceArchiveReader.readCaseSensitive(
        displayName + ".tar.gz",
        cache.store().verifiedPath(archive),
        ArchiveLimits.DEFAULT,
        importer);
    return cache.withOfflineClones(importer.clones);
  }

  /// Remembers an archive that claims to hold a commit.
  public static void offerArchive(DiskCacheStore store, String commit, Digest archive) {
    store.putValue(archiveKey(commit), archive);
  }

  public static Optional<Digest> findOfferedArchive(DiskCacheStore store, String commit) {
    return store.findDigest(archiveKey(commit)).filter(store::has);
  }

  private static Digest archiveKey(String commit) {
    return Digest.ofLines("offered commit 1", commit);
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    Matcher matcher = OBJECT_PATH.matcher(path);
    if (matcher.matches()) {
      String id = matcher.group(1) + matcher.group(2);
      byte[] compressed = content.readNBytes(MAX_OBJECT_BYTES);
      if (hasId(compressed, id)) {
        Path folder =
            cloneFor(GitObjectFormat.fromObjectId(id)).resolve(".git/objects/" + matcher.group(1));
        Files.write(Files.createDirectories(folder).resolve(matcher.group(2)), compressed);
      }
    }
  }

  private static boolean hasId(byte[] compressed, String id) {
    MessageDigest digest = Digest.newMessageDigest(GitObjectFormat.fromObjectId(id).algorithm());
    try (InputStream object = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
      IOUtils.copyLarge(
          object,
          new DigestOutputStream(OutputStream.nullOutputStream(), digest),
          0,
          MAX_OBJECT_BYTES);
      return object.read() < 0 && HexFormat.of().formatHex(digest.digest()).equals(id);
    } catch (IOException _) {
      return false;
    }
  }

  private Path cloneFor(GitObjectFormat format) {
    Path clone = clones.resolve(format.algorithm());
    if (Files.notExists(clone)) {
      cache.init(clones, format.algorithm(), format);
    }
    return clone;
  }
}
