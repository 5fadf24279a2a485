package org.asaman.sync.read;

import java.util.List;
import org.asaman.build.plan.ParsedProjectFileCache;

/// Gives [ProjectReader] the Pythons, platforms and packages that a command works on.
public sealed interface ProjectOptions permits CommandLineOptions, SavedOptions {
  /// A request with all its choices made, and the requirements of each of its targets.
  record BuildMatrix(SyncRequest request, List<SyncTarget> targets) {}

  /// The request before its Pythons and platforms are chosen.
  SyncRequest request();

  /// The parsed files of this run.
  ParsedProjectFileCache files();

  /// Makes the choices. The reader calls it after it has opened the project's files.
  BuildMatrix resolve() throws InterruptedException;
}
