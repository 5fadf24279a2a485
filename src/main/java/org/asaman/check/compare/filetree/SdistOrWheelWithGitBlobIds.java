package org.asaman.check.compare.filetree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FactCache;
import org.asaman.host.git.GitBlobId;

/// The files of an sdist or wheel, together with the blob ID that Git would assign to each file.
/// The archive is read on demand, so it must stay on disk until this object is closed.
public final class SdistOrWheelWithGitBlobIds implements AutoCloseable {
  private final String fileName;
  private final FileTree files;
  private final Runnable closeAction;
  private final FactCache facts;
  private final String sha256;
  private final Map<Integer, BlobIdIndex> indexesByIdLength = new ConcurrentHashMap<>();

  private record BlobIdIndex(SortedMap<String, String> idsByPath, Map<String, String> pathsById) {}

  private SdistOrWheelWithGitBlobIds(
      String fileName, FileTree files, Runnable closeAction, FactCache facts, String sha256) {
    this.facts = facts;
    this.sha256 = sha256;
    this.fileName = fileName;
    this.files = files;
    this.closeAction = closeAction;
  }

  /// Opens the archive as a wheel if `fileName` ends in `.whl`, and as an sdist otherwise.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static SdistOrWheelWithGitBlobIds read(
      String fileName, Path archive, DiskCacheStore store) {
    Optional<String> hash = store.identify(archive);
    FactCache facts = hash.isPresent() ? store.facts() : FactCache.NONE;
    if (fileName.endsWith(".whl")) {
      WheelFileTree wheel = new WheelFileTree(fileName, archive, store);
      return new SdistOrWheelWithGitBlobIds(fileName, wheel, wheel::close, facts, hash.orElse(""));
    }
    SdistFileTree sdist = SdistFileTree.read(fileName, archive, store);
    return new SdistOrWheelWithGitBlobIds(fileName, sdist, sdist::close, facts, hash.orElse(""));
  }

  private BlobIdIndex getOrBuildIndex(String sampleObjectId) {
    return indexesByIdLength.computeIfAbsent(
        sampleObjectId.length(),
        length ->
            facts.get(
                BlobIdIndex.class,
                List.of(sha256, isWheel(), length),
                () -> buildIndex(sampleObjectId)));
  }

  private BlobIdIndex buildIndex(String sampleObjectId) {
    BlobIdIndex index = new BlobIdIndex(new TreeMap<>(), new HashMap<>());
    for (String path : files.paths()) {
      try (InputStream in =
          files instanceof SdistFileTree sdist ? sdist.openWhole(path) : files.open(path)) {
        String blobId = GitBlobId.compute(sampleObjectId, files.fingerprint(path).size(), in);
        index.idsByPath().put(path, blobId);
        index.pathsById().putIfAbsent(blobId, path);
      } catch (IOException e) {
        throw AsamanException.unreadable(fileName, e);
      }
    }
    return index;
  }

  public String fileName() {
    return fileName;
  }

  /// Returns the archive's files, as either a [WheelFileTree] or an [SdistFileTree].
  public FileTree files() {
    return files;
  }

  /// Returns a view of the files at the paths to which the wheel installs them. For an sdist, the
  /// paths are unchanged.
  public FileTreeWithRenamedPaths toInstalledLayout(Release release) {
    return files instanceof WheelFileTree wheel
        ? wheel.toInstalledLayout(release)
        : FileTreeWithRenamedPaths.ofSubdirectory(files, "");
  }

  public boolean isWheel() {
    return files instanceof WheelFileTree;
  }

  /// Returns the Git blob ID of each file, keyed by path.
  ///
  /// @param sampleObjectId any Git object ID, used to detect whether the repository uses SHA-1 or
  ///   SHA-256
  public SortedMap<String, String> blobIds(String sampleObjectId) {
    return Collections.unmodifiableSortedMap(getOrBuildIndex(sampleObjectId).idsByPath());
  }

  /// Returns a file's Git blob ID after converting CRLF to LF, or empty if the file is binary or
  /// has no CRLF.
  ///
  /// @param sampleObjectId any Git object ID, used to detect whether the repository uses SHA-1 or
  ///   SHA-256
  public Optional<String> computeBlobIdWithLf(String path, String sampleObjectId) {
    FileContentFingerprint fingerprint = files.fingerprint(path);
    if (fingerprint.normalizedSha256().equals(fingerprint.sha256())) {
      return Optional.empty();
    }
    // Git makes this conversion when it commits a text file on Windows.
    byte[] normalizedContent =
        FileContentClassifier.decodeLatin1WithLf(files.readBytes(path).orElse(new byte[0]))
            .getBytes(ISO_8859_1);
    return Optional.of(
        Uncheck.get(() ->
            GitBlobId.compute(
                sampleObjectId,
                normalizedContent.length,
                new ByteArrayInputStream(normalizedContent))));
  }

  /// Parses the headers of the sdist's `PKG-INFO` or the wheel's `METADATA`.
  public PackageMetadataHeaders parseMetadata() {
    return PackageMetadataHeaders.parse(readMetadataBytes());
  }

  public byte[] readMetadataBytes() {
    return files.paths().stream()
        .filter(path ->
            isWheel() ? WheelPath.isDistInfoFile(path, "METADATA") : path.equals("PKG-INFO"))
        .findFirst()
        .flatMap(files::readBytes)
        .orElse(new byte[0]);
  }

  /// Returns the path of an archive member that has the given Git blob ID, if any.
  Optional<String> findPathByBlobId(String blobId) {
    return Optional.ofNullable(getOrBuildIndex(blobId).pathsById().get(blobId));
  }

  @Override
  public void close() {
    closeAction.run();
  }
}
