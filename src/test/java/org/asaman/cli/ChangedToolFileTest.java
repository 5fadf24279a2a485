package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that another file for the same version of a build tool rebuilds the tool's wheels, with
/// current seals and with those of older asaman versions. The wheel of `demo` embeds the module of
/// `tool`.
final class ChangedToolFileTest {
  private static final String NEW_TOOL_WHEEL = "tool-1.0-1-py3-none-any.whl";
  private static final String USE_OLD_SEALS =
      "sed -i -E '/# wheel:/s/-[0-9a-f]{16}$//' " + VERIFIED_REQUIREMENTS;
  private static final String DELETE_RECORDS = "rm wheels/*.json";

  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;
  private String oldWheelHash;

  @BeforeEach
  void syncProject() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
    oldWheelHash = hashDemoWheel();
  }

  @AfterEach
  void stopIndex() {
    fixture.close();
  }

  private String hashDemoWheel() {
    return LockAndBuildCommandFixture.sha256(fixture.projectDir.resolve(DEMO_WHEEL));
  }

  /// Publishes another wheel of tool 1.0, with other code.
  private void publishToolFile(String fileName) throws Exception {
    fixture.runShell(
        """
        mkdir ../new; cd ../new; python3 -m zipfile -e ../offered/tool-1.0-py3-none-any.whl .
        module=$(find . -name '*.py'); echo 'MARKER = 1' >> $module; sed -i -E 's/,.*/,,/' */RECORD
        python3 -m zipfile -c ../new.whl *
        """);
    FakeIndex _ =
        fixture.buildFixture.index.add(
            "tool",
            fileName,
            Files.readAllBytes(tempDir.resolve("new.whl")),
            Map.of("upload-time", "2024-02-01T00:00:00Z", "core-metadata", false));
  }

  private CliTestRunner.Result upgradeLock() {
    return fixture.buildFixture.run("lock", "--upgrade", fixture.projectDir + "/requirements.txt");
  }

  private void assertRebuildsDemo(String... options) {
    assertThat(assertExitCode(0, fixture.sync(options), "2 kept")).doesNotContain("replacing");
    assertThat(hashDemoWheel()).isNotEqualTo(oldWheelHash);
    assertExitCode(0, fixture.verify());
  }

  @ParameterizedTest
  @ValueSource(strings = {DELETE_RECORDS, DELETE_RECORDS + "; " + USE_OLD_SEALS})
  void rebuildsAfterLockUpgrade(String preparation) throws Exception {
    fixture.runShell(preparation);
    publishToolFile(NEW_TOOL_WHEEL);

    assertExitCode(0, upgradeLock());

    assertRebuildsDemo();
  }

  @Test
  void rebuildsIfLockReturnsToOldVersionWithNewFile() throws Exception {
    fixture.runShell(DELETE_RECORDS + "; " + USE_OLD_SEALS);
    FakeIndex.Snapshot original = fixture.buildFixture.index.snapshot();
    Path _ =
        fixture.buildFixture.publishWheel(
            "tool-2.0-py3-none-any.whl", "tool", "2.0", "2024-02-20T00:00:00Z");
    assertExitCode(0, upgradeLock());
    assertThat(fixture.read(LOCK_FILE)).contains("tool-2.0-py3");
    fixture.buildFixture.index.restore(original);
    publishToolFile(NEW_TOOL_WHEEL);

    assertExitCode(0, upgradeLock());

    assertRebuildsDemo();
  }

  @Test
  void rebuildsInUpgradeAndKeepsOtherOldSeals() throws Exception {
    fixture.runShell(DELETE_RECORDS + "; " + USE_OLD_SEALS);
    publishToolFile(NEW_TOOL_WHEEL);

    assertRebuildsDemo("--upgrade");

    assertThat(fixture.read(VERIFIED_REQUIREMENTS))
        .containsPattern("# wheel: demo\\S+ \\d+ \\w{16}-\\w{16}\n")
        .containsPattern("# wheel: other\\S+ \\d+ \\w{16}\n");
  }

  /// Only the build lock changes, as in a merge or an edit by hand.
  @ParameterizedTest
  @ValueSource(
      strings = {
        DELETE_RECORDS,
        USE_OLD_SEALS,
        "sed -i -E '/# wheel:/d' " + VERIFIED_REQUIREMENTS,
      })
  void rebuildsAfterEditOfBuildLock(String preparation) throws Exception {
    publishToolFile(NEW_TOOL_WHEEL);
    assertExitCode(0, upgradeLock());
    fixture.runShell(preparation);

    assertRebuildsDemo();
  }

  @Test
  void rebuildsAfterFailedSyncWithOldSeals() throws Exception {
    fixture.runShell(DELETE_RECORDS + "; " + USE_OLD_SEALS);
    publishToolFile(NEW_TOOL_WHEEL);
    String requirements = fixture.read("requirements.txt");
    SdistBuilder broken = new SdistBuilder("broken", "1.0").appendToBackend("del build_wheel\n");
    fixture.write(
        "requirements.txt",
        requirements
            + SyncedProjectFixture.formatPinnedRequirement(
                "broken", fixture.buildFixture.publishSdist(broken, "broken", "1.0")));
    assertExitCode(1, fixture.sync("--upgrade"));
    assertThat(fixture.read(LOCK_FILE)).contains(NEW_TOOL_WHEEL);
    fixture.write("requirements.txt", requirements);

    assertRebuildsDemo();
  }

  @Test
  void keepsWheelIfNewFileIsForAnotherSystem() throws Exception {
    String verifiedFile = fixture.read(VERIFIED_REQUIREMENTS);
    publishToolFile("tool-1.0-py3-none-win_amd64.whl");

    assertExitCode(0, fixture.sync("--upgrade"), "3 kept");

    assertThat(fixture.read(LOCK_FILE)).doesNotContain("win_amd64");
    assertThat(fixture.read(VERIFIED_REQUIREMENTS)).isEqualTo(verifiedFile);
  }

  @Test
  void keepsOldSealsOfUnchangedWheels() throws Exception {
    fixture.runShell(DELETE_RECORDS + "; " + USE_OLD_SEALS);
    fixture.commit();

    assertExitCode(0, fixture.sync("--locked"), "3 kept");
    assertExitCode(0, upgradeLock());
    assertExitCode(0, fixture.sync("--upgrade"), "3 kept");
    assertExitCode(0, fixture.verify());
    assertThat(assertExitCode(0, fixture.verify("--since", "HEAD"))).doesNotContain("match");

    fixture.runShell("git diff --exit-code wheels " + VERIFIED_REQUIREMENTS);
  }

  @Test
  void verificationRejectsStaleWheelUnderOldSeal() throws Exception {
    publishToolFile(NEW_TOOL_WHEEL);
    fixture.runShell(DELETE_RECORDS + "; " + USE_OLD_SEALS);
    fixture.commit();
    assertExitCode(0, upgradeLock(), "marked some wheels as outdated");
    fixture.runShell(USE_OLD_SEALS);

    assertExitCode(1, fixture.verify("--since", "HEAD"), "demo");
  }
}
