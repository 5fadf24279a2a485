package org.asaman.engine.host.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// Where programs run and which files they see: this machine itself, or a root file system on it.
///
/// A path of a program's is one of the site's; [#inside] and [#outside] lead there and back. Unless
/// a site says otherwise, all is as on this machine.
public interface ExecutionContext {
  /// This machine as it is.
  ExecutionContext HOST = new ExecutionContext() {};

  /// A file or folder of this machine that a program is to see, whatever else it sees.
  record Shown(Path path, boolean writable) {
    public static Shown readOnly(Path path) {
      return new Shown(path, false);
    }

    public static Shown writable(Path path) {
      return new Shown(path, true);
    }
  }

  /// Runs a program of the site to its end. Its folder is the site's choice unless this is the
  /// host.
  ///
  /// Where the site is a root, a program writes to a copy of what is shown writable: a folder of
  /// the store's temporary ones, which the copy replaces when the program has ended.
  default ChildProcess.Ended run(ChildProcess process, List<Shown> shown)
      throws IOException, TimeoutException {
    return process.run();
  }

  /// The path under which a program sees what it is shown of this machine.
  default Path inside(Path shown) {
    return shown;
  }

  /// The file of this machine that a program sees at a path; nothing need be there.
  default Path outside(Path seen) {
    return seen;
  }

  /// The environment that a caller's is there.
  default Map<String, String> environment(Map<String, String> caller) {
    return caller;
  }

  /// What tells the site from others by all that is in it; empty for the machine itself, where
  /// files are asked one by one.
  default String identity() {
    return "";
  }

  default boolean isHost() {
    return this == HOST;
  }
}
