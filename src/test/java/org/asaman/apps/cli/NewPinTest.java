package org.asaman.apps.cli;

import static org.asaman.apps.cli.HostedProjectFixture.SETTINGS;
import static org.asaman.apps.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.proof.check.update.HostedPackageFixture.REAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.apache.commons.io.FileUtils;
import org.asaman.proof.check.update.HostedPackageFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the stops for a young release, a yanked release and a repository that has vanished.
final class NewPinTest {
  private static final String WAITS = "passes by itself on ";
  private static final String CALL = "import os\ndef run():\n    os.system('true')\n";

  @TempDir Path directory;
  private HostedProjectFixture project;
  private HostedPackageFixture demo;

  @BeforeEach
  void setUp() throws Exception {
    project = new HostedProjectFixture(directory);
    demo = project.demo;
  }

  @AfterEach
  void tearDown() {
    project.close();
  }

  private void lockYoung(String version, String code) throws Exception {
    project.lock(demo.release(version).append("module.py", code).commitTo(REAL).recent().upload());
  }

  @Test
  void youngUpdateWaitsInEveryCommandUnlessItCanDoNothingNew() throws Exception {
    project.start();
    lockYoung("1.1", "def answer():\n    return 42\n");
    assertExitCode(0, project.review(), "1 passed");
    assertExitCode(0, project.sync(), "1 passed");
    project.commit();

    lockYoung("1.2", CALL);
    String reason = "released 24 hours ago, and module.py now starts a process";
    assertExitCode(1, project.review(), reason, WAITS, "require `demo<=1.0`");
    assertExitCode(1, project.review("--format", "json"), "\"waits-until\": \"20");
    assertThat(assertExitCode(1, project.sync(), reason, WAITS)).doesNotContain("to stay on");
    project.replace(SETTINGS, "^", "[verify]\ncooldown = false\n");
    assertExitCode(0, project.sync());
    project.git("checkout " + SETTINGS);
    assertExitCode(1, project.verifyChange(), reason);
    assertExitCode(0, project.sync());

    assertExitCode(0, project.review("--accept", "--reason", "an urgent fix"));
    assertExitCode(0, project.verifyChange());
  }

  @Test
  void youngReleaseWaitsInAFirstSyncButIsNotJudgedAgain() throws Exception {
    demo.publish("0.9");
    lockYoung("1.0", "");
    assertExitCode(1, project.sync(), "the package is new to your project", WAITS);
    project.replace(SETTINGS, "check-updates = true", "check-updates = false");
    assertExitCode(0, project.sync());
    project.replace(SETTINGS, "check-updates = false", "");
    assertExitCode(0, project.sync("--check-all"), "1 passed");
  }

  @Test
  void otherStopDoesNotPassByItself() throws Exception {
    project.start();
    project.lock(
        demo.release("1.1")
            .commitTo(REAL)
            .withMarker()
            .append("module.py", CALL)
            .recent()
            .upload());
    assertThat(assertExitCode(1, project.review(), "released 24 hours ago"))
        .doesNotContain(WAITS, "older releases");
  }

  @Test
  void projectsOwnCooldownAppliesAndTheReviewReportsAShorterOne() throws Exception {
    project.start();
    lockYoung("1.1", CALL);
    project.write("uv.toml", "exclude-newer = '12 hours'\n");
    assertExitCode(0, project.review(), "shorter cooldown: 12 hours (was 3 days)");
    project.write("uv.toml", "exclude-newer = '7 days'\n");
    assertExitCode(1, project.review(), WAITS);
    project.write(
        "uv.toml", "exclude-newer = '7 days'\nexclude-newer-package = { Demo = false }\n");
    assertExitCode(0, project.review(), "shorter cooldown demo: none");
    project.replace(SETTINGS, "^", "[verify]\ncooldown = true\n");
    assertThat(project.review().exitCode()).isNotZero();
  }

  @Test
  void newPinOfAYankedReleaseStopsUntilAccepted() throws Exception {
    project.start();
    project.lock(
        demo.release("1.1").commitTo(REAL).withIndexField("yanked", "it is broken").upload());
    assertExitCode(1, project.review(), "is yanked", "it is broken");
    assertExitCode(1, project.sync(), "is yanked");
    assertExitCode(0, project.sync("--accept", "--reason", "we need it"));
    assertExitCode(0, project.verifyChange());
  }

  @Test
  void vanishedRepositoryNeedsOneDecision() throws Exception {
    project.start();
    demo.host.commit("team/other", Map.of("README", "The host stays up."));
    FileUtils.deleteDirectory(demo.hostDirectory.resolve("team/demo").toFile());
    project.lock(demo.release("1.1").withMarker().upload());
    project.useNewCache();
    assertExitCode(1, project.review(), "repository not found");
    assertExitCode(1, project.sync(), "repository not found");
    assertExitCode(0, project.sync("--accept", "--reason", "the project has ended"));
    project.commit();
    project.lock(demo.release("1.2").upload());
    assertExitCode(0, project.review(), "1 unchecked");
    assertExitCode(0, project.sync(), "1 unchecked");
  }
}
