package org.asaman.engine.execution.action;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// An input directory of an action whose files are stored as individual blobs only on demand.
public interface LazyInputDirectory {
  Digest directory();

  /// Stores every file and subdirectory as a blob in the cache, as remote execution requires.
  void storeFiles();

  /// Returns the fastest representation for a local build, or empty if only individual blobs are
  /// available.
  Optional<LocalForm> localForm();

  /// A representation of the directory that a local build can use without individual blobs.
  public sealed interface LocalForm {}

  /// A read-only directory on disk. It may contain extra files that do not affect the build, such
  /// as bytecode.
  ///
  /// @param mounts directories to mount over empty subdirectories, by relative path
  record OnDisk(Path folder, SortedMap<String, Path> mounts) implements LocalForm {}

  /// A tar archive of the directory's contents, which the sandbox extracts into its tmpfs.
  record TarArchive(Digest tar) implements LocalForm {}
}
