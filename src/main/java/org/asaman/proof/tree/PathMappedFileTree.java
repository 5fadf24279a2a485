package org.asaman.proof.tree;

import java.io.InputStream;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Files of another tree under other paths, such as those at which they get installed.
///
/// @param origins the path in `files` of each path
public record PathMappedFileTree(FileTree files, NavigableMap<String, String> origins)
    implements FileTree {
  /// The files of one folder, from its top.
  public static PathMappedFileTree below(FileTree files, String folder) {
    NavigableMap<String, String> origins = new TreeMap<>();
    files.below(folder).forEach(path -> origins.put(path.substring(folder.length()), path));
    return new PathMappedFileTree(files, origins);
  }

  public String origin(String path) {
    return Objects.requireNonNull(origins.get(path), path);
  }

  @Override
  public NavigableSet<String> paths() {
    return origins.navigableKeySet();
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    return files.fingerprint(origin(path));
  }

  @Override
  public Optional<byte[]> content(String path, int most) {
    return has(path) ? files.content(origin(path), most) : Optional.empty();
  }

  @Override
  public InputStream open(String path) {
    return files.open(origin(path));
  }

  @Override
  public void prefetch(Collection<String> paths) {
    files.prefetch(paths.stream().filter(this::has).map(this::origin).toList());
  }

  @Override
  public boolean isExecutable(String path) {
    return files.isExecutable(origin(path));
  }

  @Override
  public boolean isLink(String path) {
    return has(path) && files.isLink(origin(path));
  }
}
