package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.COPY;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import org.asaman.check.update.HostedPackageFixture.Upload;
import org.junit.jupiter.api.Test;

/// Tests that a sync prints the same rows as a review.
class SyncRowsTest extends ReviewTestBase {
  @Test
  void namesTheRepositoryAndTheCommitOfAForkOnce() throws Exception {
    project.start();
    Upload fork = demo.release("1.1").commitTo(COPY).upload();
    String source = "git+" + COPY + "@" + fork.commit;
    project.write("requirements.txt", "demo @ " + source + "\n");
    project.commit();

    assertExitCode(1, project.sync(), "not from an index", "source: the index ->", source);
    assertExitCode(0, project.sync("--accept", "--reason", "our fork"));
    assertThat(project.sync().out()).doesNotContain("source:");
  }
}
