package org.asaman.cli;

import java.nio.file.Files;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.junit.jupiter.api.BeforeEach;

/// The set-up for tests of `asaman review` in a project that has no settings for asaman.
abstract class ReviewWithoutSettingsTestBase extends ReviewTestBase {
  @BeforeEach
  void deleteSettings() throws Exception {
    Files.delete(project.app.resolve(HostedProjectFixture.SETTINGS));
  }

  /// Locks and commits the release that the reviewed update replaces.
  Upload start(Upload first) throws Exception {
    project.lock(first);
    project.commit();
    return first;
  }
}
