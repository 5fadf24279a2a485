package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.SyncedProjectFixture.formatPinnedRequirement;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a sync stops before any build if one is bound to fail, and that its hints work.
final class EarlyFailureTest {
  private static final String NOT_HERMETIC = "[sync.\"requirements.txt\"]\nhermetic = false\n";
  private static final String HERMETIC = "[sync.\"requirements.txt\"]\npython = [\"3.14\"]\n";

  @TempDir Path tempDir;
  private LockAndBuildCommandFixture fixture;
  private String good;

  @BeforeEach
  void createProject() {
    fixture = new LockAndBuildCommandFixture(tempDir);
    fixture.writeFile("app/asaman.toml", NOT_HERMETIC);
    good = formatPinnedRequirement("good", fixture.publishSdist("good", "1.0"));
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private void require(String name, Path... files) {
    fixture.writeFile("app/requirements.txt", good + formatPinnedRequirement(name, files));
  }

  private CliTestRunner.Result sync(String... options) {
    return fixture.run(
        Stream.concat(
                Stream.of("sync", tempDir.resolve("app").toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  /// Returns the error, which the dry run must print too.
  private String assertStopsEarly(int exitCode) {
    String output = assertExitCode(exitCode, sync());
    String error = output.substring(output.indexOf("error: "));
    assertThat(fixture.index.countRequests("/files/good-1.0.tar.gz")).isZero();
    assertExitCode(exitCode, sync("--dry-run"), error);
    return error;
  }

  @Test
  void stopsForReleaseWithoutSdist() {
    require("closed", fixture.publishWheel("closed", "1.0"));

    assertThat(assertStopsEarly(1)).endsWith(" --only-binary closed\n");
  }

  @Test
  void stopsForVersionThatTheIndexLacks() {
    fixture.writeFile("app/requirements.txt", good.replace("==1.0", "==2.0"));

    assertThat(assertStopsEarly(1)).contains("check the version");
  }

  @Test
  void stopsForPatchThatDoesNotApply() {
    fixture.writeFile("app/asaman.toml", NOT_HERMETIC + "[packages.demo]\npatches = ['a.patch']\n");
    fixture.writeFile("app/a.patch", "--- a/PKG-INFO\n+++ b/PKG-INFO\n@@ -1 +1 @@\n-old\n+new\n");
    require("demo", fixture.publishSdist("demo", "1.0"));

    assertThat(assertStopsEarly(2)).contains("a.patch");
  }

  @Test
  void stopsForSavedOnlyBinaryPackageWithoutWheel() {
    fixture.writeFile("app/asaman.toml", NOT_HERMETIC + "only-binary = [\"demo\"]\n");
    require("demo", fixture.publishSdist("demo", "1.0"));

    assertThat(assertStopsEarly(1)).contains("asaman sync --no-binary demo");
  }

  @Test
  void stopsForUwsgiWithTheNarrowestRemedyFirst() {
    fixture.writeFile("app/asaman.toml", HERMETIC);
    Path sdist = fixture.publishSdist("uwsgi", "1.0");
    require("uwsgi", sdist);

    assertThat(assertStopsEarly(1))
        .containsSubsequence(
            "error: cannot build uwsgi 1.0\n  cause: it embeds Python",
            "  [sync.\"uwsgi.txt\"]\n  hermetic = false\n",
            "'uwsgi==1.0 --hash=sha256:" + LockAndBuildCommandFixture.sha256(sdist),
            "uwsgi.txt --no-install\n")
        .endsWith("`sync` table:\n  hermetic = false\n");
  }

  @Test
  void allowsUwsgiWithSettingsThatMayWork() {
    require("uwsgi", fixture.publishSdist("uwsgi", "1.0"));

    for (String settings :
        List.of(
            NOT_HERMETIC,
            HERMETIC + "[packages.uwsgi]\nimports = []\n",
            HERMETIC + "[packages.uwsgi]\nenvironment = { UWSGI_PROFILE = 'nolang' }\n")) {
      fixture.writeFile("app/asaman.toml", settings);
      assertExitCode(0, sync("--dry-run"));
    }
  }

  @Test
  void buildsCachedSdistThatTheIndexHasLost() {
    require("demo", fixture.publishSdist("demo", "1.0"));
    fixture.writeFile("other/asaman.toml", NOT_HERMETIC);
    fixture.writeFile("other/requirements.txt", good);
    assertExitCode(0, fixture.run("sync", tempDir.resolve("other").toString(), "--no-install"));
    fixture.index.remove("good");

    assertExitCode(1, sync(), "the index no longer lists good-1.0.tar.gz");
    assertExitCode(0, sync("--accept", "--reason=test"));
  }

  @Test
  void namesTheHashThatOnlyBinaryNeeds() {
    Path sdist =
        fixture.publishSdist(
            new SdistBuilder("demo", "1.0").appendToBackend("assert False"), "demo", "1.0");
    Path wheel = fixture.publishWheel("demo", "1.0");
    String hash =
        "requirements.txt:2:\n  --hash=sha256:" + LockAndBuildCommandFixture.sha256(wheel);
    require("demo", sdist);

    assertThat(assertExitCode(1, sync()))
        .containsSubsequence(hash, " --only-binary demo\n")
        .doesNotContain("no compatible published wheel");
    assertExitCode(1, sync("--only-binary", "demo"), hash);
    require("demo", sdist, wheel);
    assertExitCode(0, sync("--only-binary", "demo", "--accept", "--reason=test"));
  }

  @Test
  void warningSuggestsCommandWithoutLocked() throws IOException {
    require("demo", fixture.publishSdist("demo", "1.0"), fixture.publishWheel("demo", "1.0"));
    assertExitCode(0, sync(), "pass `--only-binary demo`");
    RecursiveDeleter.delete(tempDir.resolve("app/wheels"));

    String app = tempDir.resolve("app").toString();
    assertThat(
            assertExitCode(
                0, fixture.runWithCache("empty", "sync", app, "--no-install", "--locked")))
        .containsSubsequence("to use the published wheel instead, run:", " --only-binary demo\n")
        .doesNotContain("--locked");
    assertExitCode(0, sync("--only-binary", "demo", "--accept", "--reason=test"));
  }
}
