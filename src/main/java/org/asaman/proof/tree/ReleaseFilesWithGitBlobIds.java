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
  private final Runnable closer;
  private final Map<Integer, Ids> byLength = new ConcurrentHashMap<>();

  private record Ids(SortedMap<String, String> byPath, Map<String, String> paths) {}

  private ReleaseFilesWithGitBlobIds(String fileName, FileTree files, Runnable closer) {
    this.fileName = fileName;
    this.files = files;
    this.closer = closer;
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

  private Ids ids(String like) {
    return byLength.computeIfAbsent(like.length(), _ -> hash(like));
  }

  private Ids hash(String like) {
    Map<FileContentFingerprint, String> known = new HashMap<>();
    if (files instanceof SdistFileTree sdist) {
      sdist.pass((path, in) ->
          known.put(
              files.fingerprint(path),
              GitBlobId.compute(like, files.fingerprint(path).size(), in)));
    } else {
      for (String path : files.paths()) {
        try (InputStream in = files.open(path)) {
          known.put(
              files.fingerprint(path), GitBlobId.compute(like, files.fingerprint(path).size(), in));
        } catch (IOException e) {
          throw AsamanException.unreadable(fileName, e);
        }
      }
    }
    Ids ids = new Ids(new TreeMap<>(), new HashMap<>());
    files
        .paths()
        .forEach(path ->
            ids.byPath().put(path, Objects.requireNonNull(known.get(files.fingerprint(path)))));
    ids.byPath().forEach((path, id) -> ids.paths().putIfAbsent(id, path));
    return ids;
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
  /// @param like any id of the repository, which tells its hash
  public SortedMap<String, String> blobIds(String like) {
    return Collections.unmodifiableSortedMap(ids(like).byPath());
  }

  /// The id that git gives a text from a checkout with CRLF, which it stores with LF.
  public Optional<String> idWithLf(String path, String like) {
    FileContentFingerprint file = files.fingerprint(path);
    if (file.lines().equals(file.sha256())) {
      return Optional.empty();
    }
    byte[] text =
        FileContentClassifier.withLf(files.content(path).orElse(new byte[0])).getBytes(ISO_8859_1);
    return Optional.of(
        Uncheck.get(() -> GitBlobId.compute(like, text.length, new ByteArrayInputStream(text))));
  }

  /// The fields of PKG-INFO or METADATA.
  public PackageMetadataHeaders metadata() {
    return PackageMetadataHeaders.parse(metadataFile());
  }

  public byte[] metadataFile() {
    String name = isWheel() ? "[^/]+\\.dist-info/METADATA" : "PKG-INFO";
    return files.paths().stream()
        .filter(Pattern.compile(name).asMatchPredicate())
        .findFirst()
        .flatMap(files::content)
        .orElse(new byte[0]);
  }

  /// A path with this content.
  Optional<String> withId(String id) {
    return Optional.ofNullable(ids(id).paths().get(id));
  }

  @Override
  public void close() {
    closer.run();
  }
}
