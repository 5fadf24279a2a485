package org.asaman.proof.tree;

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
import java.util.regex.Pattern;
import org.asaman.engine.git.BlobId;
import org.asaman.engine.store.Store;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.MetadataHeaders;

/// A source distribution or a wheel, with the ids that git would give its files. The archive must
/// stay in place.
public final class ReleaseFiles implements AutoCloseable {
  private final String fileName;
  private final FileTree files;
  private final Runnable closer;
  private final SortedMap<String, String> ids = new TreeMap<>();
  private final Map<String, String> byId = new HashMap<>();

  private ReleaseFiles(String fileName, FileTree files, Runnable closer) {
    this.fileName = fileName;
    this.files = files;
    this.closer = closer;
  }

  /// Reads a wheel or a source distribution, depending on its name.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static ReleaseFiles read(String fileName, Path archive, Store store) {
    Map<Fingerprint, String> known = new HashMap<>();
    if (!fileName.endsWith(".whl")) {
      SdistTree sdist = SdistTree.read(fileName, archive, store);
      sdist.pass((path, in) ->
          known.put(sdist.fingerprint(path), BlobId.sha1(sdist.fingerprint(path).size(), in)));
      return new ReleaseFiles(fileName, sdist, sdist::close).with(known);
    }
    WheelTree wheel = new WheelTree(fileName, archive);
    try {
      for (String path : wheel.paths()) {
        try (InputStream in = wheel.open(path)) {
          known.put(wheel.fingerprint(path), BlobId.sha1(wheel.fingerprint(path).size(), in));
        } catch (IOException e) {
          throw AsamanException.unreadable(fileName, e);
        }
      }
    } catch (AsamanException e) {
      wheel.close();
      throw e;
    }
    return new ReleaseFiles(fileName, wheel, wheel::close).with(known);
  }

  private ReleaseFiles with(Map<Fingerprint, String> known) {
    files
        .paths()
        .forEach(path -> ids.put(path, Objects.requireNonNull(known.get(files.fingerprint(path)))));
    ids.forEach((path, id) -> byId.putIfAbsent(id, path));
    return this;
  }

  public String fileName() {
    return fileName;
  }

  /// A [WheelTree] or an [SdistTree].
  public FileTree files() {
    return files;
  }

  public boolean isWheel() {
    return files instanceof WheelTree;
  }

  /// Git's id of each file, by path.
  public SortedMap<String, String> blobIds() {
    return Collections.unmodifiableSortedMap(ids);
  }

  /// The fields of PKG-INFO or METADATA.
  public MetadataHeaders metadata() {
    String name = isWheel() ? "[^/]+\\.dist-info/METADATA" : "PKG-INFO";
    return MetadataHeaders.parse(
        files.paths().stream()
            .filter(Pattern.compile(name).asMatchPredicate())
            .findFirst()
            .flatMap(files::content)
            .orElse(new byte[0]));
  }

  /// A path with this content.
  Optional<String> withId(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  @Override
  public void close() {
    closer.run();
  }
}
