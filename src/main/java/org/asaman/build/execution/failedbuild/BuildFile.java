package org.asaman.build.execution.failedbuild;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// A file or directory in the working directory of a failed build, which asaman is copying. The
/// methods report an unreadable file through their return value. They throw `IOException` only if
/// no further files can be copied, for example because the sandbox has exited.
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
