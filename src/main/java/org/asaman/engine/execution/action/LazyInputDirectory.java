package org.asaman.engine.execution.action;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// A directory of build inputs, such as an unpacked sdist. Its files are added to the cache
/// individually only on demand, because a local build can often use a tar archive or an existing
/// directory.
public interface LazyInputDirectory {
  Digest directory();

  /// Stores every file and subdirectory as a blob in the cache, as remote execution requires.
  void storeFiles();

  /// Returns this directory as a tar archive or a path on disk, which is faster for a local build.
  /// If the result is empty, use [#storeFiles] instead.
  Optional<LocalForm> localForm();

  /// A form in which a local build can use a whole input directory: a path on disk or a tar
  /// archive.
  public sealed interface LocalForm {}

  /// A read-only directory on disk. It may contain extra files that do not affect the build, such
  /// as bytecode.
  ///
  /// @param mounts directories to mount over empty subdirectories, by relative path
  record OnDisk(Path folder, SortedMap<String, Path> mounts) implements LocalForm {}

  /// A tar archive of the directory's contents, which the sandbox extracts into its tmpfs.
  record TarArchive(Digest tar) implements LocalForm {}
}
