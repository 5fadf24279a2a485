package org.asaman.check.tripwire;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.digest.FileContentFingerprint;

/// A wheel's files as they would be without the user's patches.
final class UnpatchedFiles implements FileTree {
  private final FileTree wheel;
  private final FileTree sdist;
  private final NavigableSet<String> paths;

  /// Maps the wheel path of each patched file to its path in the sdist.
  private final Map<String, String> originals = new HashMap<>();

  /// @param patchedFiles the SHA-256 of each patched file, by its path in the sdist
  UnpatchedFiles(FileTree wheel, FileTree sdist, Map<String, String> patchedFiles) {
    this.wheel = wheel;
    this.sdist = sdist;
    this.paths = new TreeSet<>(wheel.paths());
    Map<String, String> sourcesByHash = new HashMap<>();
    patchedFiles.forEach((path, hash) -> sourcesByHash.put(hash, path));
    for (String path : wheel.paths()) {
      String source = sourcesByHash.get(wheel.fingerprint(path).sha256());
      if (source != null && !sdist.hasFile(source)) {
        paths.remove(path);
      } else if (source != null && sdist.fingerprint(source).size() <= MAX_CONTENT_BYTES) {
        originals.put(path, source);
      }
    }
  }

  @Override
  public NavigableSet<String> paths() {
    return paths;
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    String source = originals.get(path);
    return source == null ? wheel.fingerprint(path) : sdist.fingerprint(source);
  }

  @Override
  public Optional<byte[]> readBytes(String path, int maxBytes) {
    String source = originals.get(path);
    return source == null
        ? wheel.readBytes(path, maxBytes).filter(_ -> hasFile(path))
        : sdist.readBytes(source, maxBytes);
  }

  @Override
  public boolean isExecutable(String path) {
    return wheel.isExecutable(path);
  }

  @Override
  public boolean isSymlink(String path) {
    return wheel.isSymlink(path);
  }
}
