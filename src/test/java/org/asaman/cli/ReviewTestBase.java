package org.asaman.cli;

import java.nio.file.Path;
import java.util.List;
import org.asaman.check.update.HostedPackageFixture;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The set-up for tests of `asaman review`: a project whose dependency `demo` is on a local index.
abstract class ReviewTestBase {
  @TempDir Path directory;
  HostedProjectFixture project;
  HostedPackageFixture demo;

  @BeforeEach
  void createProject() throws Exception {
    project = new HostedProjectFixture(directory);
    demo = project.demo;
  }

  @AfterEach
  void closeProject() {
    project.close();
  }

  CliTestRunner.Result runReview(String... options) {
    return project.run(List.of("review", project.app.toString()), options);
  }
}
