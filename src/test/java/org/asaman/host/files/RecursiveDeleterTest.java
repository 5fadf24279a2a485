package org.asaman.host.files;

import java.nio.file.Path;
import org.asaman.host.cache.ChildJvmLauncher;
import org.asaman.host.cache.SymlinkRaceSimulator;
import org.asaman.testing.WorldWritableFiles;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecursiveDeleterTest {
  private static final int ROUNDS = 100;

  @TempDir Path folder;

  /// Runs once as the current user and once as an unprivileged user.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void doesNotFollowSymlinkThatReplacesFolderMidDeletion(boolean unprivileged) throws Exception {
    FilePermissions.makeTraversable(folder);
    Path workFolder = WorldWritableFiles.createFolder(folder.resolve("work"));
    Process process =
        ChildJvmLauncher.prepareIn(folder)
            .start(unprivileged, SymlinkRaceSimulator.class, workFolder, ROUNDS);
    ChildJvmLauncher.assertSucceeds(process);
  }
}
