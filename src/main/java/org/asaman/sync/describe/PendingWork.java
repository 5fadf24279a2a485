package org.asaman.sync.describe;

import java.nio.file.Path;
import java.util.Locale;
import org.asaman.formats.problem.Message;

/// One thing that a plain `asaman sync` has to do.
///
/// @param path the file or directory that is not up to date
/// @param message says so, with hints if the user must do something before the sync
public record PendingWork(Kind kind, Path path, Message message) {
  /// Do not rename these constants: they are written into JSON reports.
  public enum Kind {
    /// The application's own lock file does not satisfy its project.
    LOCK,
    FIRST_SYNC,
    SETTINGS,
    BUILD_LOCK,
    WHEELS,
    VERIFIED_FILE,
    ENVIRONMENT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
