package org.asaman.engine.execution.action;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// A folder of an action's inputs whose files need not be in the store one by one.
public interface LazyInputDirectory {
  Digest directory();

  /// Makes a blob of every file and folder, as a cluster needs them.
  void storeFiles();

  /// The quickest form for this machine; empty if there are only single blobs.
  Optional<Form> here();

  /// How a build on this machine gets the folder.
  public sealed interface Form {}

  /// Read-only folders. They may hold more that makes no difference, such as bytecode.
  ///
  /// @param mounts go over empty subfolders, by relative path
  record OnDisk(Path folder, SortedMap<String, Path> mounts) implements Form {}

  /// A tar archive of the folder's content, which the sandbox unpacks into its own memory.
  record Packed(Digest tar) implements Form {}
}
