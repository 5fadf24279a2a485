package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.junit.jupiter.api.Test;

/// Tests that the row of an update names each kind of change.
class ReviewRowsTest extends ReviewWithoutSettingsTestBase {
  @Test
  void namesADowngradeAndARemovedPackage() throws Exception {
    Upload older = demo.publish("1.0");
    project.lock(demo.publish("2.0"));
    project.write("requirements.txt", project.read("requirements.txt") + "guard==3.0\n");
    project.commit();
    project.lock(older);

    assertExitCode(0, runReview(), "2.0 -> 1.0, downgrade", "removed: guard 3.0");
    assertThat(runReview("--format", "json").out()).contains("\"downgraded\"", "guard");
    assertThat(runReview("--format", "markdown").out()).contains("downgrade", "guard 3.0");
  }

  @Test
  void namesTheRepositoryAndTheCommitOfAFork() throws Exception {
    start(demo.publish("1.0"));
    String fork = "git+https://git.example.org/stranger/fork@" + "ab".repeat(20);
    project.write("requirements.txt", "demo @ " + fork + "\n");

    assertThat(runReview().out()).contains("source: the index ->", fork);
  }

  @Test
  void countsMovedLinesOfALongFileAsDiffDoes() throws Exception {
    String rest =
        IntStream.range(0, 30_000).mapToObj(i -> "A" + i + " = 1\n").collect(Collectors.joining());
    start(demo.release("1.0").append("module.py", "B = 1\nC = 2\n" + rest).commitTo(REAL).upload());
    project.lock(
        demo.release("1.1").append("module.py", "C = 2\nB = 1\n" + rest).commitTo(REAL).upload());

    assertExitCode(0, runReview(), "+2 -2");
    assertThat(project.run(List.of("diff", "demo==1.0", "demo==1.1")).out()).contains("+2 -2");
  }

  private Upload releaseWithSetuptools(String version) {
    return demo.release(version)
        .replace(
            "pyproject.toml",
            """
            [build-system]
            requires = ['setuptools']
            build-backend = 'setuptools.build_meta'
            [project]
            name = 'demo'
            version = '%s'
            [tool.setuptools]
            py-modules = ['demo', 'module']
            """
                .formatted(version));
  }

  @Test
  void stopsForAMakefileOnlyIfABuildCanRunIt() throws Exception {
    start(releaseWithSetuptools("1.0").commitTo(REAL).upload());
    project.lock(
        releaseWithSetuptools("1.1").commitTo(REAL).append("Makefile", "all:\n\tid\n").upload());
    assertExitCode(0, runReview(), "passed  demo  1.0 -> 1.1");

    int minor = 2;
    for (String script :
        List.of("import os\nos.system(TOOL)", "setup(cmdclass=A)", "import module")) {
      Upload upload = releaseWithSetuptools("1." + minor++).append("setup.py", script);
      project.lock(upload.commitTo(REAL).append("Makefile", "all:\n\tid\n").upload());
      assertExitCode(1, runReview(), "Makefile is not in the commit");
    }

    project.lock(
        releaseWithSetuptools("2.0").commitTo(REAL).append("meson_version.py", "A = 1").upload());
    assertExitCode(1, runReview(), "meson_version.py is not in the commit");
  }
}
