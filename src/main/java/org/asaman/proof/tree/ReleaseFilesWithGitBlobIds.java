package org.asaman.proof.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.commons.io.function.Uncheck;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.GitBlobId;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PackageMetadataHeaders;

/// A source distribution or a wheel, with the ids that git would give its files. The archive must
/// stay in place.
public final class ReleaseFilesWithGitBlobIds implements AutoCloseable {
  private final String fileName;
  private final FileTree files;
  private final Runnable closeAction;
  private final Map<Integer, BlobIdIndex> indexesByIdLength = new ConcurrentHashMap<>();

  private record BlobIdIndex(SortedMap<String, String> idsByPath, Map<String, String> pathsById) {}

  private ReleaseFilesWithGitBlobIds(String fileName, FileTree files, Runnable closeAction) {
    this.fileName = fileName;
    this.files = files;
    this.closeAction = closeAction;
  }

  /// Reads a wheel or a source distribution, depending on its name.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static ReleaseFilesWithGitBlobIds read(
      String fileName, Path archive, DiskCacheStore store) {
    if (fileName.endsWith(".whl")) {
      WheelFileTree wheel = new WheelFileTree(fileName, archive);
      return new ReleaseFilesWithGitBlobIds(fileName, wheel, wheel::close);
    }
    SdistFileTree sdist = SdistFileTree.read(fileName, archive, store);
    return new ReleaseFilesWithGitBlobIds(fileName, sdist, sdist::close);
  }

  private BlobIdIndex getOrBuildIndex(String sampleObjectId) {
    return indexesByIdLength.computeIfAbsent(
        sampleObjectId.length(), _ -> buildIndex(sampleObjectId));
  }

  private BlobIdIndex buildIndex(String sampleObjectId) {
    Map<FileContentFingerprint, String> idsByFingerprint = new HashMap<>();
    if (files instanceof SdistFileTree sdist) {
      sdist.forEachFile((path, in) ->
          idsByFingerprint.put(
              files.fingerprint(path),
              GitBlobId.compute(sampleObjectId, files.fingerprint(path).size(), in)));
    } else {
      for (String path : files.paths()) {
        try (InputStream in = files.open(path)) {
          idsByFingerprint.put(
              files.fingerprint(path),
              GitBlobId.compute(sampleObjectId, files.fingerprint(path).size(), in));
        } catch (IOException e) {
          throw AsamanException.unreadable(fileName, e);
        }
      }
    }
    BlobIdIndex index = new BlobIdIndex(new TreeMap<>(), new HashMap<>());
    files
        .paths()
        .forEach(path ->
            index
                .idsByPath()
                .put(path, Objects.requireNonNull(idsByFingerprint.get(files.fingerprint(path)))));
    index.idsByPath().forEach((path, blobId) -> index.pathsById().putIfAbsent(blobId, path));
    return index;
  }

  public String fileName() {
    return fileName;
  }

  /// A [WheelFileTree] or an [SdistFileTree].
  public FileTree files() {
    return files;
  }

  public boolean isWheel() {
    return files instanceof WheelFileTree;
  }

  /// Git's id of each file, by path.
  ///
  /// @param sampleObjectId any id of the repository, which tells its hash
  public SortedMap<String, String> blobIds(String sampleObjectId) {
    return Collections.unmodifiableSortedMap(getOrBuildIndex(sampleObjectId).idsByPath());
  }

  /// The id that git gives a text from a checkout with CRLF, which it stores with LF.
  public Optional<String> computeBlobIdWithLf(String path, String sampleObjectId) {
    FileContentFingerprint fingerprint = files.fingerprint(path);
    if (fingerprint.normalizedSha256().equals(fingerprint.sha256())) {
      return Optional.empty();
    }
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

  /// The fields of PKG-INFO or METADATA.
  public PackageMetadataHeaders parseMetadata() {
    return PackageMetadataHeaders.parse(readMetadataBytes());
  }

  public byte[] readMetadataBytes() {
    String metadataPathRegex = isWheel() ? "[^/]+\\.dist-info/METADATA" : "PKG-INFO";
    return files.paths().stream()
        .filter(Pattern.compile(metadataPathRegex).asMatchPredicate())
        .findFirst()
        .flatMap(files::readBytes)
        .orElse(new byte[0]);
  }

  /// A path with this content.
  Optional<String> findPathByBlobId(String blobId) {
    return Optional.ofNullable(getOrBuildIndex(blobId).pathsById().get(blobId));
  }

  @Override
  public void close() {
    closeAction.run();
  }
}
