package org.asaman.build.execution.action;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// A directory of build inputs, such as an unpacked sdist, whose files are copied into the cache
/// only on demand.
///
/// Copying each file is slow. A local build can often mount the directory or extract a tarball
/// instead.
public interface LazyBuildInputDirectory {
  Digest directory();

  /// Stores every file and subdirectory as a blob in the cache, as remote execution requires.
  void storeFiles();

  /// Returns an existing copy of this directory, as a folder or a tar archive. Local builds prefer
  /// this copy, because storing each file in the cache is slower.
  Optional<LocalForm> localForm();

  /// The directory's contents, as either a folder on disk or a tar archive.
  public sealed interface LocalForm {}

  /// A read-only directory of build inputs on disk. It may also contain files that do not affect
  /// the build, such as `.pyc` files.
  ///
  /// @param mounts other directories to mount inside `folder`, keyed by relative path. Each mount
  ///   point must be an empty directory
  record OnDisk(Path folder, SortedMap<String, Path> mounts) implements LocalForm {}

  /// A tar archive of the directory's contents, which the sandbox extracts into its tmpfs.
  record TarArchive(Digest tar) implements LocalForm {}
}
