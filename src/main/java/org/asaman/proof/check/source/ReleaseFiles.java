package org.asaman.proof.check.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.asaman.engine.git.BlobId;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.proof.check.content.Fingerprint;
import org.asaman.proof.check.content.SdistFiles;
import org.asaman.proof.check.content.WheelFiles;

/// The files of a source distribution (below its top folder) or of a wheel, with the ids that git
/// would give them. The archive must stay in place.
public final class ReleaseFiles {
  private final String fileName;
  private final Path archive;
  private final Optional<SdistFiles> sdist;
  private final SortedMap<String, String> ids = new TreeMap<>();
  private final Map<String, Fingerprint> byId = new HashMap<>();
  private final byte[] metadata;

  private ReleaseFiles(String fileName, Path archive) {
    this.fileName = fileName;
    this.archive = archive;
    sdist =
        fileName.endsWith(".whl")
            ? Optional.empty()
            : Optional.of(SdistFiles.read(fileName, archive));
    metadata = sdist.isPresent() ? readSdist(sdist.get()) : readWheel();
  }

  /// Reads a wheel or a source distribution, depending on its name.
  ///
  /// @throws AsamanException if the archive is malformed or too large
  public static ReleaseFiles read(String fileName, Path archive) {
    return new ReleaseFiles(fileName, archive);
  }

  public boolean isWheel() {
    return sdist.isEmpty();
  }

  /// Git's id of each file, by path. Links are followed.
  public SortedMap<String, String> blobIds() {
    return Collections.unmodifiableSortedMap(ids);
  }

  /// The fields of PKG-INFO or METADATA.
  public MetadataHeaders metadata() {
    return MetadataHeaders.parse(metadata);
  }

  byte[] metadataBytes() {
    return metadata.clone();
  }

  String fileName() {
    return fileName;
  }

  Path archive() {
    return archive;
  }

  SdistFiles sdist() {
    return sdist.orElseThrow();
  }

  Optional<Fingerprint> withId(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  /// Passes on the content of these files. Skips those above 4 MiB.
  void visit(Set<String> paths, BiConsumer<String, byte[]> visitor) {
    Set<String> wanted = new TreeSet<>(paths);
    if (sdist.isPresent()) {
      sdist.get().visit(wanted, visitor);
      return;
    }
    try (WheelFiles wheel = new WheelFiles(archive)) {
      wanted.forEach(path ->
          wheel
              .bytes(path, SdistFiles.MOST_TEXT)
              .ifPresent(content -> visitor.accept(path, content)));
    }
  }

  private byte[] readSdist(SdistFiles files) {
    Map<Fingerprint, String> known = new HashMap<>();
    files.pass((path, in) -> {
      Fingerprint file = files.file(path).orElseThrow();
      known.put(file, BlobId.sha1(file.size(), in));
    });
    known.forEach((file, id) -> byId.put(id, file));
    files.below("").forEach(path -> ids.put(path, files.file(path).map(known::get).orElseThrow()));
    return files.settings("PKG-INFO").getBytes(UTF_8);
  }

  private byte[] readWheel() {
    try (WheelFiles wheel = new WheelFiles(archive)) {
      for (String path : wheel.paths().toList()) {
        Fingerprint file = wheel.fingerprint(path);
        try (InputStream in = wheel.open(path)) {
          String id = BlobId.sha1(file.size(), in);
          ids.put(path, id);
          byId.put(id, file);
        }
      }
      return wheel.infoFolders().stream()
          .findFirst()
          .flatMap(folder -> wheel.bytes(folder + "METADATA"))
          .orElse(new byte[0]);
    } catch (IOException e) {
      throw AsamanException.unreadable(fileName, e);
    }
  }
}
