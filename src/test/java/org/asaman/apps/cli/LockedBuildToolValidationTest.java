package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.VERIFIED;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;

import java.nio.file.Path;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// asaman's lock cannot give a build another file of a build tool than the settings allow.
final class LockedBuildToolValidationTest {
  private static final String NO_BINARY = "echo 'no-binary-package = [\"tool\"]' > uv.toml";

  @TempDir Path folder;
  private SyncedProjectFixture world;

  @BeforeEach
  void open() throws Exception {
    world = new SyncedProjectFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  /// Commits the honest settings, and then takes the lock and the hashes that other settings give.
  private void forge(String honest, String other) throws Exception {
    world.shell(honest + "; rm " + VERIFIED);
    ends(0, world.sync());
    world.commit();
    ends(0, world.verify());
    world.syncWithOtherSettings("forged", other);
    world.shell(
        "rm wheels/*.whl*; ! cmp -s ../forged/%s %<s; cp ../forged/{%<s,%s} ."
            .formatted(VERIFIED, LOCK));
  }

  private void assertThatASyncRestoresTheLock() throws Exception {
    ends(1, world.sync("--locked"), LOCK);
    world.shell("rm " + VERIFIED);
    ends(0, world.sync());
    world.shell("git diff --exit-code " + VERIFIED);
  }

  @Test
  void noBinaryRulesOutTheWheel() throws Exception {
    forge(NO_BINARY, "rm uv.toml");
    ends(1, world.verify(), "tool 1.0, which your settings build from source");
    assertThatASyncRestoresTheLock();
  }

  @Test
  void aPatchRulesOutTheWheel() throws Exception {
    world.write(
        "fix.patch", "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n");
    forge(
        "echo \"packages.tool.patches = ['fix.patch']\" | cat - asaman.toml > new; mv new asaman.toml",
        "sed -i 1d asaman.toml");
    ends(1, world.verify(), "tool 1.0, which your settings build from source");
    assertThatASyncRestoresTheLock();
  }

  @Test
  void onlyTheSettingsAllowAWheelAmongToolsFromSource() throws Exception {
    forge(
        "echo \"build-deps = 'source'\" >> asaman.toml",
        "sed -i \"1i allow-binary = ['tool']\" asaman.toml");
    ends(1, world.verify(), "tool 1.0, which 'allow-binary' in your settings does not name");
    assertThatASyncRestoresTheLock();
    ends(
        0,
        world.files.run(
            "lock", world.app.resolve("requirements.txt").toString(), "--allow-binary", "tool"),
        "allow-binary = [\"tool\"]");
    ends(0, world.sync());
    ends(0, world.verify());
  }

  @Test
  void theHashOfAConstraintRulesOutTheSdist() throws Exception {
    String hash = BuildLockFixture.sha256(folder.resolve("offered/tool-1.0-py3-none-any.whl"));
    forge(
        "echo \"build-constraint-dependencies = [{ requirement = 'tool==1.0', hashes = ['sha256:"
            + hash
            + "'] }]\" > uv.toml",
        NO_BINARY);
    ends(1, world.verify(), "tool-1.0.tar.gz and your build constraint tool==1.0: hash mismatch");
  }

  @Test
  void sinceNoticesARemovedSettingOfAToolThatIsBuiltFromSource() throws Exception {
    world.shell(
        NO_BINARY + "; echo \"extra-build-variables = { tool = { MODE = 'odd' } }\" >> uv.toml");
    ends(0, world.sync());
    world.commit();
    world.shell(NO_BINARY);
    ends(1, world.verify("--since", "HEAD"), "MODE=odd");
  }

  @Test
  void theCacheDoesNotVouchForAToolThatTheIndexHasDeleted() {
    ends(0, world.verify());
    FakeIndex _ = world.files.index.remove("tool");
    ends(1, world.verify(), "tool-1.0-py3-none-any.whl");
  }
}
