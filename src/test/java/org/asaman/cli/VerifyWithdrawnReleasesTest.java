package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what `asaman verify wheels` learns from the index about the locked releases.
final class VerifyWithdrawnReleasesTest {
  private static final String TOOL_WHEEL = "offered/tool-1.0-py3-none-any.whl";

  private SyncedProjectFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path tempDir) throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  @Test
  void warnsOfYankedPackagesEvenIfTheirWheelsAreUnchanged() {
    yank("other", "other-1.0.tar.gz");
    yank("closed", "offered/closed-1.0-py3-none-any.whl");
    assertExitCode(
        0,
        fixture.verify("--since", "HEAD", "--strict"),
        "other 1.0: the index has yanked this release\n  reason: compromised",
        "closed 1.0: the index has yanked this release");
  }

  @Test
  void failsOnDeletedFilesUntilTheirWheelsAreAccepted() throws Exception {
    // `other` loses its whole project. `demo` and `closed` keep a file that is not the locked one.
    FakeIndex _ = fixture.buildFixture.index.remove("other").remove("demo").remove("closed");
    var _ = fixture.buildFixture.publishWheel("demo", "1.0");
    var _ = fixture.buildFixture.publishSdist("closed", "1.0");
    fixture.write(
        "asaman.toml",
        fixture.read("asaman.toml")
            + "[verify]\nallow = [{ package = 'other==1.0', result = 'unknown', reason = 'old' }]\n");
    assertExitCode(
        1,
        fixture.verify("--since", "HEAD"),
        "no longer lists demo-1.0.tar.gz",
        "no longer lists other-1.0.tar.gz",
        "no longer lists closed-1.0-py3",
        "--accept");
    assertThat(assertExitCode(1, fixture.verify(), "0 of 3 wheels", "rebuilt other"))
        .doesNotContain("allowed:");
    assertExitCode(0, fixture.verify("--accept", "--reason=deleted by mistake"));
    assertExitCode(
        0,
        fixture.buildFixture.runWithCache(
            "empty", "verify", fixture.projectDir.resolve("wheels").toString(), "--strict"));

    fixture.runShell("echo changed >> " + SyncedProjectFixture.DEMO_WHEEL);
    var _ = new TestWheelWriter(fixture.projectDir.resolve("wheels")).add("other", "1.0");
    assertThat(
            assertExitCode(
                1,
                fixture.verify("--accept", "--reason=again"),
                "does not list the locked file demo"))
        .containsPattern("(?m)^differs {2,}other 1.0");
  }

  @Test
  void onlyWarnsOfDeletedReleaseWithoutUpdateCheckOrStrict() throws Exception {
    fixture.write(
        "asaman.toml",
        fixture.read("asaman.toml").replace("check-updates = true", "check-updates = false"));
    fixture.commit();
    FakeIndex _ = fixture.buildFixture.index.remove("other").remove("tool").remove("closed");
    var _ = fixture.buildFixture.publishSdist("other", "0.9");
    var _ = fixture.buildFixture.publishWheel("tool", "0.9");
    assertThat(
            assertExitCode(
                0,
                fixture.verify("--since", "HEAD"),
                "other 1.0: the index does not list this release"))
        .doesNotContain("closed 1.0", "tool 1.0");
    assertExitCode(1, fixture.verify("--since", "HEAD", "--strict"), "no longer lists other");
  }

  @Test
  void stopsNewWheelWhoseBuildDependencyTheIndexLacks() throws Exception {
    FakeIndex.Snapshot honest = fixture.buildFixture.index.snapshot();
    Path madeUp = fixture.buildFixture.publishWheel("tool", "1.1");
    assertExitCode(0, fixture.sync("--upgrade", "tool"));
    fixture.buildFixture.index.remove("tool").restore(honest);
    FakeIndex _ =
        fixture.buildFixture.index.add(
            "elsewhere",
            madeUp.getFileName().toString(),
            LockAndBuildCommandFixture.readBytes(madeUp));
    String stop = "does not list the locked build dependency tool 1.1";
    assertExitCode(1, fixture.verify("--since", "HEAD"), stop);
    assertExitCode(1, fixture.verify(), stop);
    assertExitCode(
        2,
        fixture.buildFixture.run("bundle", fixture.projectDir.toString(), "-o", fixture.bundle()),
        stop);

    fixture.runShell("git checkout -q wheels " + SyncedProjectFixture.VERIFIED_REQUIREMENTS);
    assertExitCode(1, fixture.sync(), stop, "asaman sync --upgrade tool");
    assertExitCode(0, fixture.sync("--accept", "--reason=test"));
    assertExitCode(0, fixture.verify("--since", "HEAD"));
    fixture.addToBundle();
  }

  @Test
  void cannotAcceptFixOfAdvisoryWithoutRebuild() throws Exception {
    fixture.write(
        "fix.patch",
        "--- a/module.py\n+++ b/module.py\n@@ -1 +1,2 @@\n+FIXED = 1\n "
            + new SdistBuilder("demo", "1.0").files().get("module.py"));
    fixture.write(
        "asaman.toml",
        fixture.read("asaman.toml")
            + "[packages.demo]\npatches = [{ path = 'fix.patch', fixes = ['CVE-2000-0001'] }]\n");
    assertExitCode(0, fixture.sync());
    FakeIndex _ = fixture.buildFixture.index.remove("demo");
    assertExitCode(1, fixture.verify("--accept", "--reason=deleted"), "--find-links");
  }

  @Test
  void cannotAcceptChangedWheelThatGitIgnores() throws Exception {
    fixture.runShell(
        "git rm -qr --cached wheels; echo wheels > .gitignore; echo changed >> "
            + SyncedProjectFixture.DEMO_WHEEL);
    FakeIndex _ = fixture.buildFixture.index.remove("demo");
    assertExitCode(1, fixture.verify("--accept", "--reason=deleted"), "cannot accept demo");
  }

  @Test
  void failsOnReplacedFileButNotOnSuppliedOnes() throws Exception {
    Path wheel = new TestWheelWriter(fixture.projectDir.resolve("wheels")).add("vendor", "1.0");
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + SyncedProjectFixture.formatPinnedRequirement("vendor", wheel));
    Path sdist = new SdistBuilder("local", "1.0").write(fixture.projectDir);
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + SyncedProjectFixture.formatPinnedRequirement("local", sdist));
    assertExitCode(0, fixture.sync("--only-binary", "vendor", "--find-links", sdist.toString()));
    fixture.commit();
    var _ = fixture.buildFixture.publishWheel("vendor", "0.9");
    FakeIndex _ = fixture.buildFixture.index.add("other", "other-1.0.tar.gz", new byte[1]);
    assertThat(assertExitCode(1, fixture.verify("--since", "HEAD"), "no longer lists other"))
        .doesNotContain("lists vendor", "lists local");
  }

  @Test
  void stillChecksUpdateThatWasDeleted(@TempDir Path directory) throws Exception {
    try (UpdatedProjectFixture project = new UpdatedProjectFixture(directory)) {
      project.release("1.0", Map.of(), Map.of());
      project.syncAndCommit();
      FakeIndex.Snapshot before = project.commands.index.snapshot();
      project.release(
          "1.1", Map.of(), Map.of(UpdatedProjectFixture.MODULE, UpdatedProjectFixture.MARKER));
      project.publishWheel("1.1", Map.of());
      project.syncWithoutCheck();
      project.commands.index.remove("demo").restore(before);
      assertExitCode(1, project.verify(), "no longer lists demo-1.1", "MARKER = 1");
    }
  }

  @Test
  void doesNotTakeEditedBuildLockForDeletedFile() throws Exception {
    fixture.write("requirements.txt", "other==1.0\nclosed==1.0\n");
    assertExitCode(0, fixture.sync("--no-hash"));
    fixture.write(
        SyncedProjectFixture.LOCK_FILE,
        fixture
            .read(SyncedProjectFixture.LOCK_FILE)
            .replace("closed-1.0-py3", "closed-1.0-py2.py3")
            .replaceAll("(other-1.0.tar.gz.*)[0-9a-f]{64}", "$1" + "0".repeat(64)));
    fixture.runShell(
        "mv wheels/closed-1.0-py3-none-any.whl wheels/closed-1.0-py2.py3-none-any.whl");
    assertThat(assertExitCode(1, fixture.verify())).doesNotContain("no longer lists");
  }

  @Test
  void doesNotTakeHashOfWheelForDeletedSdist() throws Exception {
    FakeIndex _ = fixture.buildFixture.index.remove("demo");
    String hash =
        LockAndBuildCommandFixture.sha256(fixture.buildFixture.publishWheel("demo", "1.0"));
    fixture.write(
        SyncedProjectFixture.LOCK_FILE,
        fixture
            .read(SyncedProjectFixture.LOCK_FILE)
            .replaceAll("(demo-1.0.tar.gz.*)[0-9a-f]{64}", "$1" + hash));
    assertThat(assertExitCode(1, fixture.verify())).doesNotContain("no longer lists");
  }

  @Test
  void failsOnDeletedWheelBesideAnotherOne() throws Exception {
    fixture.write("requirements.txt", "closed==1.0\n");
    assertExitCode(0, fixture.sync("--no-hash"));
    FakeIndex _ =
        fixture
            .buildFixture
            .index
            .remove("closed")
            .add("closed", "closed-1.0-py2-none-any.whl", new byte[1]);
    assertExitCode(1, fixture.verify(), "no longer lists closed");
  }

  @Test
  void failsOnDeletedProjectOfNamedIndexUntilItIsAccepted() throws Exception {
    fixture.runShell("git rm -qr .");
    fixture.write(
        "Pipfile.lock",
        """
        {"_meta": {"pipfile-spec": 6},
         "default": {"closed": {"version": "==1.0", "index": "pypi", "hashes": ["sha256:%s"]}}}
        """
            .formatted(
                LockAndBuildCommandFixture.sha256(
                    fixture.buildFixture.publishWheel("closed", "1.0"))));
    fixture.write(
        "asaman.toml", "only-binary = ['closed']\n[sync.'Pipfile.lock']\nhermetic = false\n");
    assertExitCode(0, fixture.sync());
    FakeIndex _ = fixture.buildFixture.index.remove("closed");
    assertExitCode(0, fixture.verify("--accept", "--reason=deleted"), "added 1 accepted finding");
  }

  @Test
  void failsOnDeletedSdistOfPublishedWheelUntilItIsAccepted() throws Exception {
    Path wheel = fixture.buildFixture.directory.resolve("offered/closed-1.0-py3-none-any.whl");
    fixture.write(
        "requirements.txt",
        SyncedProjectFixture.formatPinnedRequirement("closed", wheel).strip()
            + " --hash=sha256:"
            + "0".repeat(64));
    assertExitCode(0, fixture.sync());
    assertExitCode(1, fixture.verify(), "no longer lists the source distribution", "--accept");
    assertExitCode(0, fixture.verify("--accept", "--reason=deleted"));
    fixture.write("requirements.txt", "# Moves the line.\n" + fixture.read("requirements.txt"));
    assertExitCode(0, fixture.verify());
  }

  @Test
  void failsIfIndexDoesNotAnswer() {
    FakeIndex.Fault fault = new FakeIndex.Fault.Status(400, Map.of());
    FakeIndex _ = fixture.buildFixture.index.injectFaults("/simple/other/", fault, fault);
    assertExitCode(1, fixture.verify("--since", "HEAD"), "cannot confirm that no locked release");
  }

  @Test
  void failsOnQuarantinedPackageOrBuildDependency() {
    for (String name : List.of("other", "closed", "tool")) {
      FakeIndex _ =
          fixture.buildFixture.index.addPage(
              "/simple/" + name + "/",
              "text/html",
              "<meta name='pypi:project-status' content='quarantined'>");
    }
    assertExitCode(
        1,
        fixture.verify("--since", "HEAD"),
        "other is quarantined",
        "closed is quarantined",
        "tool is quarantined",
        "pins it as a build dependency");
    assertExitCode(1, fixture.verify(), "other is quarantined", "tool is quarantined");
  }

  @Test
  void failsOnYankedBuildDependencyWithStrictUnlessSettingsPinIt() throws Exception {
    yank("tool", TOOL_WHEEL);
    assertThat(assertExitCode(0, fixture.verify()))
        .containsOnlyOnce("tool 1.0: the index has yanked this release");
    assertExitCode(0, fixture.verify("--since", "HEAD"), "asaman sync --upgrade tool");
    assertExitCode(
        1,
        fixture.verify("--strict", "--since", "HEAD"),
        "has yanked the locked build dependency tool 1.0",
        "--accept");

    fixture.write(
        "asaman.toml",
        fixture.read("asaman.toml") + "[packages.demo]\nextra-build-requires = ['tool==1.0']\n");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.verify("--strict"), "has yanked this release");
  }

  @Test
  void failsOnYankedBuildDependencyThatIsNewSinceRevision() {
    var _ = fixture.buildFixture.publishWheel("tool", "1.1");
    assertExitCode(0, fixture.sync("--upgrade", "tool"));
    yank("tool", "offered/tool-1.1-py3-none-any.whl");
    assertExitCode(
        1, fixture.verify("--since", "HEAD"), "has yanked the locked build dependency tool 1.1");

    assertExitCode(0, fixture.sync("--upgrade", "tool"));
    assertThat(assertExitCode(0, fixture.verify("--strict"))).doesNotContain("yanked");
  }

  @Test
  void comparesWheelWithSdistThatLockFileLeavesOut() throws Exception {
    Path wheel = fixture.buildFixture.directory.resolve("offered/demo-1.0-py3-none-any.whl");
    fixture.runShell("git rm -qr .");
    fixture.write(
        "pylock.toml",
        """
        lock-version = "1.0"
        created-by = "pip"
        [[packages]]
        name = "demo"
        version = "1.0"
        wheels = [{ url = "%s", hashes = { sha256 = "%s" } }]
        """
            .formatted(
                fixture.buildFixture.index.url("/files/" + wheel.getFileName()),
                LockAndBuildCommandFixture.sha256(wheel)));
    fixture.write(
        "asaman.toml", "only-binary = ['demo']\n[sync.'pylock.toml']\nhermetic = false\n");
    assertExitCode(0, fixture.sync("--accept", "--reason=test"), "added 1 accepted finding");
    fixture.runShell("rm asaman-accepted.toml");
    assertThat(assertExitCode(1, fixture.verify("--tries", "1")))
        .doesNotContain("checked only by hash");

    FakeIndex _ = fixture.buildFixture.index.remove("demo");
    fixture.write(
        "pylock.toml",
        fixture.read("pylock.toml")
            + "index = '"
            + fixture.buildFixture.index.url("/simple/")
            + "'\n");
    assertExitCode(1, fixture.verify(), "the index no longer lists demo-1.0-py3");
    fixture.write("pylock.toml", fixture.read("pylock.toml").replace("/simple/", "/other/"));
    assertExitCode(0, fixture.verify(), "checked only by hash");
    var _ = fixture.buildFixture.publishWheel("demo", "0.9");
    assertExitCode(1, fixture.verify(), "the index no longer lists");
  }

  private void yank(String project, String path) {
    Path file = fixture.buildFixture.directory.resolve(path);
    FakeIndex _ =
        fixture.buildFixture.index.add(
            project,
            String.valueOf(file.getFileName()),
            LockAndBuildCommandFixture.readBytes(file),
            Map.of(
                "yanked",
                "compromised",
                "upload-time",
                "2024-01-01T00:00:00Z",
                "core-metadata",
                false));
  }
}
