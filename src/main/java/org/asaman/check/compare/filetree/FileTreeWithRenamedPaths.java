package org.asaman.check.compare.filetree;

import java.io.InputStream;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.digest.FileContentFingerprint;

/// A view of another [FileTree] in which the files have different paths, such as a wheel's files at
/// their install paths.
///
/// @param originalPaths maps each path in this view to the file's path in `delegate`
public record FileTreeWithRenamedPaths(
    FileTree delegate, NavigableMap<String, String> originalPaths) implements FileTree {
  /// Returns a view of the files under `directory`, with paths relative to that directory.
  public static FileTreeWithRenamedPaths ofSubdirectory(FileTree delegate, String directory) {
    NavigableMap<String, String> originalPaths = new TreeMap<>();
    delegate
        .pathsUnder(directory)
        .forEach(path -> originalPaths.put(path.substring(directory.length()), path));
    return new FileTreeWithRenamedPaths(delegate, originalPaths);
  }

  public String originalPath(String path) {
    return Objects.requireNonNull(originalPaths.get(path), path);
  }

  @Override
  public NavigableSet<String> paths() {
    return originalPaths.navigableKeySet();
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return delegate.fingerprint(originalPath(path));
  }

  @Override
  public Optional<byte[]> readBytes(String path, int maxBytes) {
    return hasFile(path) ? delegate.readBytes(originalPath(path), maxBytes) : Optional.empty();
  }

  @Override
  public InputStream open(String path) {
    return delegate.open(originalPath(path));
  }

  @Override
  public void prefetch(Collection<String> paths) {
    delegate.prefetch(paths.stream().filter(this::hasFile).map(this::originalPath).toList());
  }

  @Override
  public boolean isExecutable(String path) {
    return delegate.isExecutable(originalPath(path));
  }

  @Override
  public boolean isSymlink(String path) {
    return hasFile(path) && delegate.isSymlink(originalPath(path));
  }
}
