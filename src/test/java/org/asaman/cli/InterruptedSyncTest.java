package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `asaman sync` recovers after being killed. Each test recreates a partly updated
/// project, and checks that the next sync gives the same files as an uninterrupted sync.
final class InterruptedSyncTest {
  private static final String DEMO_BUILD_RECORD = DEMO_WHEEL + ".build.json";

  @TempDir Path tempDir;

  @Test
  void recoversWhenKilledWhileReplacingWheel() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      fixture.write("uv.toml", "no-binary-package = ['tool']\n");
      assertRecoversAfterEachStep(
          fixture,
          List.of(
              formatCopyCommand("uv.toml"),
              formatCopyCommand(LOCK_FILE),
              formatCopyCommand(DEMO_BUILD_RECORD),
              formatCopyCommand(DEMO_WHEEL)));
      assertExitCode(0, fixture.verify());
    }
  }

  @Test
  void recoversWhenKilledWhileSwitchingToPublishedWheel() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      String settings = fixture.read("asaman.toml");
      // The published wheel of demo differs from its sdist.
      fixture.write(
          "asaman.toml",
          settings.replace("\"closed\"", "\"closed\", \"demo\"")
              + "[verify]\nallow = [{ package = 'demo==1.0', result = 'differs', reason = 'test' }]\n");
      assertRecoversAfterEachStep(
          fixture,
          List.of(
              formatCopyCommand("asaman.toml"),
              formatCopyCommand(LOCK_FILE),
              formatCopyCommand(DEMO_WHEEL),
              "rm " + DEMO_BUILD_RECORD));
      fixture.commit();
      fixture.write("asaman.toml", settings);
      assertRecoversAfterEachStep(
          fixture,
          List.of(
              formatCopyCommand("asaman.toml"),
              formatCopyCommand(LOCK_FILE),
              formatCopyCommand(DEMO_BUILD_RECORD),
              formatCopyCommand(DEMO_WHEEL)));
      assertExitCode(0, fixture.verify());
    }
  }

  @Test
  void recoversWhenKilledWhileRenamingWheels() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      fixture.write("asaman.toml", "build-tag = 'auto'\n" + fixture.read("asaman.toml"));
      assertRecoversAfterEachStep(
          fixture,
          List.of(
              formatCopyCommand("asaman.toml"),
              formatCopyCommand("wheels/*.json"),
              formatCopyCommand("wheels/*.whl"),
              "rm " + DEMO_BUILD_RECORD,
              "rm " + DEMO_WHEEL));
      assertExitCode(0, fixture.verify());
    }
  }

  @Test
  void removesLeftoverTemporaryFiles() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      assertExitCode(0, fixture.sync());
      String name = ".asaman-" + UUID.randomUUID();
      for (String parent : List.of("", "wheels/")) {
        fixture.write(parent + name + "/" + name, "half a file");
        fixture.write(".asaman-running", "");
        assertThat(assertExitCode(0, fixture.sync())).doesNotContain("warning");
        fixture.runShell("test -z \"$(git clean -ndx)\"");
      }
      assertExitCode(0, fixture.verify());
    }
  }

  private static String formatCopyCommand(String files) {
    return "(cd ../finished; cp --parents " + files + " ../app)";
  }

  private static void assertRecoversAfterEachStep(SyncedProjectFixture fixture, List<String> steps)
      throws Exception {
    assertExitCode(0, fixture.sync());
    fixture.runShell("rm -rf ../finished; cp -r . ../finished");
    for (int count = 1; count <= steps.size(); count++) {
      String script = String.join("; ", steps.subList(0, count));
      fixture.reset();
      fixture.runShell(script);
      assertThat(assertExitCode(0, fixture.sync()))
          .as(script)
          .doesNotContain("who changed", "not your locked wheels");
      fixture.runShell("diff -r -x .git . ../finished # after " + script);
    }
  }
}
