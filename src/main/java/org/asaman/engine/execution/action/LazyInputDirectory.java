package org.asaman.engine.execution.action;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// A directory of build inputs, such as an unpacked sdist.
///
/// Adding every file to the cache is slow, so that happens only on demand. Local builds can often
/// skip it and use the directory as a whole.
public interface LazyInputDirectory {
  Digest directory();

  /// Stores every file and subdirectory as a blob in the cache, as remote execution requires.
  void storeFiles();

  /// Returns this directory as a tar archive or a path on disk, if one is available. A local build
  /// can then skip the slower [#storeFiles].
  Optional<LocalForm> localForm();

  /// The directory's contents, as either a folder on disk or a tar archive.
  public sealed interface LocalForm {}

  /// A read-only directory on disk. Besides the build's input files, it may contain files that do
  /// not affect the result, such as `.pyc` files.
  ///
  /// @param mounts maps the relative path of an empty subdirectory to the directory to mount there
  record OnDisk(Path folder, SortedMap<String, Path> mounts) implements LocalForm {}

  /// A tar archive of the directory's contents, which the sandbox extracts into its tmpfs.
  record TarArchive(Digest tar) implements LocalForm {}
}
