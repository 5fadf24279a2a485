package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;

import java.nio.file.Path;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that verification rejects a lock file whose build dependencies violate the project's
/// settings, such as a wheel for a `no-binary` package.
final class VerifyLockedBuildDependenciesTest {
  private static final String SET_NO_BINARY_SCRIPT =
      "echo 'no-binary-package = [\"tool\"]' > uv.toml";

  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;

  @BeforeEach
  void setUp() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// Gives the test project a forged lock file that was generated from settings other than the
  /// project's own.
  ///
  /// @param settingsScript a shell script that writes the project's real settings
  /// @param tamperScript a shell script that turns those into the attacker's settings
  private void forgeLockFile(String settingsScript, String tamperScript) throws Exception {
    fixture.runShell(settingsScript + "; rm " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync());
    fixture.commit();
    assertExitCode(0, fixture.verify());
    fixture.createCopyWithOtherSettings("forged", tamperScript);
    fixture.runShell(
        "rm wheels/*.whl*; ! cmp -s ../forged/%s %<s; cp ../forged/{%<s,%s} ."
            .formatted(VERIFIED_REQUIREMENTS, LOCK_FILE));
  }

  private void assertSyncRestoresLockFile() throws Exception {
    assertExitCode(1, fixture.sync("--locked"), LOCK_FILE);
    fixture.runShell("rm " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync());
    fixture.runShell("git diff --exit-code " + VERIFIED_REQUIREMENTS);
  }

  @Test
  void rejectsPrebuiltWheelWhenSettingsRequireSourceBuild() throws Exception {
    forgeLockFile(SET_NO_BINARY_SCRIPT, "rm uv.toml");
    assertExitCode(1, fixture.verify(), "tool 1.0, which you build from source");
    assertSyncRestoresLockFile();
  }

  @Test
  void rejectsPrebuiltWheelOfDependencyThatMustBePatched() throws Exception {
    fixture.write(
        "fix.patch", "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n");
    forgeLockFile(
        "echo \"packages.tool.patches = ['fix.patch']\" | cat - asaman.toml > new; mv new asaman.toml",
        "sed -i 1d asaman.toml");
    assertExitCode(1, fixture.verify(), "tool 1.0, which you build from source");
    assertSyncRestoresLockFile();
  }

  @Test
  void rejectsPrebuiltWheelThatSettingsDoNotAllow() throws Exception {
    forgeLockFile(
        "echo \"build-deps = 'source'\" >> asaman.toml",
        "sed -i \"1i allow-binary = ['tool']\" asaman.toml");
    assertExitCode(1, fixture.verify(), "tool 1.0, which is not in your `allow-binary` setting");
    assertSyncRestoresLockFile();
    assertExitCode(
        0,
        fixture.buildFixture.run(
            "lock",
            fixture.projectDir.resolve("requirements.txt").toString(),
            "--allow-binary",
            "tool"),
        "allow-binary = [\"tool\"]");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.verify());
  }

  @Test
  void rejectsSdistWhoseHashDiffersFromBuildConstraint() throws Exception {
    String hash =
        LockAndBuildCommandFixture.sha256(tempDir.resolve("offered/tool-1.0-py3-none-any.whl"));
    forgeLockFile(
        "echo \"build-constraint-dependencies = [{ requirement = 'tool==1.0', hashes = ['sha256:"
            + hash
            + "'] }]\" > uv.toml",
        SET_NO_BINARY_SCRIPT);
    assertExitCode(
        1, fixture.verify(), "hash mismatch for tool-1.0.tar.gz (build constraint tool==1.0)");
  }

  @Test
  void rejectsStaleLockAfterBuildSettingIsRemoved() throws Exception {
    fixture.runShell(
        SET_NO_BINARY_SCRIPT
            + "; echo \"extra-build-variables = { tool = { MODE = 'odd' } }\" >> uv.toml");
    assertExitCode(0, fixture.sync());
    fixture.commit();
    fixture.runShell(SET_NO_BINARY_SCRIPT);
    assertExitCode(1, fixture.verify("--since", "HEAD"), "MODE=odd");
  }

  @Test
  void failsWhenBuildDependencyIsDeletedFromIndex() {
    assertExitCode(0, fixture.verify());
    FakeIndex _ = fixture.buildFixture.index.remove("tool");
    assertExitCode(1, fixture.verify(), "tool-1.0-py3-none-any.whl");
  }
}
