package org.asaman.engine.host.files;

import org.asaman.engine.host.cache.JavaProcess;
import org.asaman.engine.host.cache.Survivor;
import java.nio.file.Path;
import org.asaman.testing.Writable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecursiveDeleterTest {
  private static final int ROUNDS = 100;

  @TempDir Path folder;

  /// As this user, and as one without any rights.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatASurvivorOfABuildSwapsForALinkIsNotFollowed(boolean ordinary) throws Exception {
    FilePermissions.enterable(folder);
    Path work = Writable.folder(folder.resolve("work"));
    Process survivor = JavaProcess.in(folder).start(ordinary, Survivor.class, work, ROUNDS);
    JavaProcess.finish(survivor);
  }
}
