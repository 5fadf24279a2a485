package org.asaman.engine.execution.failedbuild;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// A file or directory that a build left behind. The methods throw `IOException` only for a failure
/// that ends the whole copy, and not for one unreadable file.
interface BuildFile {
  enum Kind {
    DIRECTORY,
    FILE,
    EXECUTABLE,
    /// A symlink, FIFO, socket or device.
    SPECIAL
  }

  /// Returns the name without its directory. It may contain any character.
  String name();

  Kind kind();

  /// Returns the size of a regular file in bytes, which is never negative.
  long size();

  /// Lists at most `maxEntries` entries of this directory. Returns empty if it is unreadable.
  Optional<List<BuildFile>> list(int maxEntries) throws IOException;

  /// Copies at most [#size] bytes of this regular file. Returns false if it is unreadable.
  boolean copyTo(OutputStream out) throws IOException;
}
