package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.UNTRUSTED_INPUTS_TEXT;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman bundle` in a synced project, and `sync` and `verify wheels` with `--bundle`.
final class SyncedProjectBundleTest {
  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;

  @BeforeEach
  void syncProject() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
  }

  @AfterEach
  void closeIndex() {
    fixture.close();
  }

  private CliTestRunner.Result verifyOffline(String... options) {
    return fixture.verify(
        Stream.concat(Stream.of("--bundle", fixture.bundle()), Stream.of(options))
            .toArray(String[]::new));
  }

  private CliTestRunner.Result verifyWithBundleHash(String... options) {
    return fixture.verify(
        Stream.concat(fixture.trustedBundleOptions().stream(), Stream.of(options))
            .toArray(String[]::new));
  }

  /// Syncs and bundles the project with `tool` built from source.
  private void bundleWithToolFromSource() throws Exception {
    fixture.write("uv.toml", "no-binary-package = ['tool']\n");
    assertExitCode(0, fixture.sync());
    fixture.commit();
    fixture.addToBundle();
  }

  @Test
  void refusesAnotherArchiveForALocalBuildTool() throws Exception {
    Path honest =
        new SdistBuilder("tool", "1.0")
            .write(Files.createDirectory(fixture.projectDir.resolve("vendor")));
    Path forged =
        new SdistBuilder("tool", "9.9")
            .file("module.py", "MARKER = 3\n")
            .write(fixture.projectDir.resolve("vendor"));
    String requirements = fixture.read("requirements.txt");
    fixture.write("asaman.toml", "no-hash = true\n" + fixture.read("asaman.toml"));
    fixture.write("requirements.txt", requirements + honest + "\n");
    assertExitCode(0, fixture.sync());
    String honestEntry = findToolEntry(fixture.read(LOCK_FILE));
    fixture.write("requirements.txt", requirements + forged + "\n");
    assertExitCode(0, fixture.sync("--upgrade"));

    // The lock keeps the honest entry for the application, and the forged one for the build of
    // `demo`.
    String forgedEntry = findToolEntry(fixture.read(LOCK_FILE));
    fixture.write("requirements.txt", requirements + honest + "\n");
    fixture.write(
        LOCK_FILE,
        fixture
            .read(LOCK_FILE)
            .replace(
                forgedEntry,
                honestEntry + forgedEntry.replace("requested = true", "requested = false")));
    fixture.runShell("rm wheels/*.whl* " + SyncedProjectFixture.VERIFIED_REQUIREMENTS);
    assertExitCode(2, fixture.sync(), "tool 9.9 is not the one that your project specifies");
  }

  private static String findToolEntry(String lock) {
    return Pattern.compile("(?s)\\[\\[targets.packages]]\nname = \"tool\".*?\n(\n|\\z)")
        .matcher(lock)
        .results()
        .findFirst()
        .orElseThrow()
        .group();
  }

  @Test
  void namesWhatItCannotConfirmInEveryFormat() throws Exception {
    fixture.write("uv.toml", "exclude-newer = '2025-01-01'\n");
    assertExitCode(0, fixture.sync());
    fixture.addToBundle();
    fixture.close();

    Path page = tempDir.resolve("report.html");
    assertExitCode(
        0,
        verifyWithBundleHash("--html", page.toString()),
        "2 of 2 wheels match",
        "not a full proof",
        "that your index lists the locked files: tool 1.0",
        "`exclude-newer`: tool 1.0",
        "has no source distribution to compare with: closed 1.0",
        "yanked");
    assertThat(page).content().contains("not a full proof");
    assertExitCode(
        0, verifyWithBundleHash("--format", "markdown"), "## asaman verify: passed offline");
    assertThat(
            JsonMapper.shared()
                .readTree(verifyOffline("--format", "sarif").out())
                .at("/runs/0/results/0/ruleId")
                .asString())
        .isEqualTo("offline");
    JsonNode offline =
        JsonMapper.shared().readTree(verifyOffline("--format", "json").out()).path("offline");
    assertThat(offline.path("untrusted-inputs").asBoolean()).isTrue();
    assertThat(offline.path("unconfirmed").findValuesAsString("check"))
        .containsExactly("index-files", "missing-sdists", "exclude-newer", "yanked");
    assertExitCode(
        1,
        verifyWithBundleHash("--strict"),
        "2 of 2 wheels match",
        "needs checks that cannot run offline");
  }

  @Test
  void failsForgedToolOnlineAndOffline() throws Exception {
    bundleWithToolFromSource();
    String honestHash = fixture.trustedBundleOptions().getLast();
    assertExitCode(
        0,
        fixture.syncWithForgedSdist("tool"),
        "an offline sync cannot confirm",
        "locked files: tool 1.0");
    assertThat(assertExitCode(1, verifyOffline(), UNTRUSTED_INPUTS_TEXT, "--bundle-hash"))
        .doesNotContain("wheels match");
    assertExitCode(1, verifyOffline("--bundle-hash", honestHash), honestHash);

    // These runs share the cache that now has the forged tool, and the wheel that it built.
    assertExitCode(1, fixture.verify(), "the index does not list the locked file tool-1.0.tar.gz");
    fixture.runShell("rm wheels/demo*");
    assertExitCode(2, fixture.sync(), "the index does not list the locked file tool-1.0.tar.gz");
  }

  @Test
  void takesFileOfUrlWithoutHashFromBundleOnlyOffline() throws Exception {
    fixture.write("asaman.toml", "no-hash = true\n" + fixture.read("asaman.toml"));
    fixture.write(
        "requirements.txt",
        "other @ " + fixture.buildFixture.index.url("/files/other-1.0.tar.gz") + "\n");
    assertExitCode(0, fixture.sync("--accept", "--reason", "our own copy"));
    fixture.addToBundle();
    assertExitCode(0, fixture.syncWithForgedSdist("other"));
    assertExitCode(
        1,
        verifyOffline(),
        "a URL without a hash serves the locked file: other",
        UNTRUSTED_INPUTS_TEXT);
    assertExitCode(1, fixture.verify(), "1 unknown");
  }

  @Test
  void provesWheelsWhoseToolsHaveReviewedHashes() throws Exception {
    fixture.write(
        "requirements.txt",
        fixture
            .read("requirements.txt")
            .replaceFirst(
                "closed==.*\n",
                SyncedProjectFixture.formatPinnedRequirement(
                    "tool", tempDir.resolve("tool-1.0.tar.gz"))));
    bundleWithToolFromSource();
    assertThat(assertExitCode(0, verifyOffline("--strict"), "3 of 3 wheels match", "yanked"))
        .doesNotContain("not a full proof", UNTRUSTED_INPUTS_TEXT);
    assertExitCode(1, fixture.syncWithForgedSdist("tool"));
  }

  @Test
  void confirmsToolByHashOfBuildConstraint() throws Exception {
    fixture.write(
        "uv.toml",
        "build-constraint-dependencies = [{ requirement = 'tool==1.0', hashes = ['sha256:%s'] }]"
            .formatted(
                LockAndBuildCommandFixture.sha256(
                    tempDir.resolve("offered/tool-1.0-py3-none-any.whl"))));
    assertExitCode(0, fixture.sync());
    fixture.addToBundle();
    assertThat(assertExitCode(0, verifyOffline(), "2 of 2 wheels match"))
        .doesNotContain(UNTRUSTED_INPUTS_TEXT);
  }

  @Test
  void rejectsOtherWheelUnderNameOfTool() throws Exception {
    Path tool = tempDir.resolve("offered/tool-1.0-py3-none-any.whl");
    Path other = tempDir.resolve("offered/closed-1.0-py3-none-any.whl");
    fixture.addToBundle();
    fixture.write(
        SyncedProjectFixture.LOCK_FILE,
        fixture
            .read(SyncedProjectFixture.LOCK_FILE)
            .replaceAll(
                "size = \\d+(, hashes = [^}]*)" + LockAndBuildCommandFixture.sha256(tool),
                "size = " + Files.size(other) + "$1" + LockAndBuildCommandFixture.sha256(other)));
    fixture.runShell("rm wheels/demo*.json");
    assertExitCode(1, verifyOffline(), "its METADATA does not name tool 1.0");
  }

  @Test
  void comparesPublishedWheelWithItsSdist() throws Exception {
    fixture.switchToPublishedDemo();
    fixture.addToBundle();
    fixture.close();
    assertExitCode(
        1, verifyOffline(), "unexplained", "demo 1.0", "(only its files were compared): demo 1.0");
  }

  @Test
  void rejectsStaleOrDamagedBundleWhateverTheCacheHas() throws Exception {
    fixture.addToBundle();
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + SyncedProjectFixture.formatPinnedRequirement(
                "more", fixture.buildFixture.publishSdist("more", "1.0")));
    assertExitCode(1, fixture.sync("--bundle", fixture.bundle()), "`--bundle` cannot update it");
    assertThat(fixture.tryRunShell("git diff --quiet -- . ':!requirements.txt'")).isTrue();

    assertExitCode(0, fixture.sync());
    assertExitCode(2, verifyOffline(), "the bundle lacks 1 file", "missing: more-1.0.tar.gz");
    fixture.runShell("rm wheels/more*");
    assertExitCode(2, fixture.sync("--bundle", fixture.bundle()), "missing: more-1.0.tar.gz");

    fixture.runShell(
        "echo >> $(ls ../packed/sdists/*/other*); cd ../packed; tar cf ../bundle.tar *");
    assertExitCode(1, verifyOffline(), "cannot use the bundle", "is damaged");
  }

  @Test
  void refusesOptionsThatNeedNetwork() throws Exception {
    assertExitCode(2, verifyOffline(), "bundle.tar' was not found");
    fixture.addToBundle();
    assertExitCode(
        2, fixture.sync("--bundle", fixture.bundle(), "--upgrade"), "cannot be combined");
    assertExitCode(2, verifyOffline("--repository"), "need a network");
    assertExitCode(2, verifyOffline("--sign", "key.pem"), "`--sign` cannot be combined");
    assertExitCode(2, verifyOffline("demo==1.0"), "wheel directory of a synced project");

    fixture.write("asaman.toml", fixture.read("asaman.toml") + "[verify]\nrepository = true\n");
    assertExitCode(0, verifyWithBundleHash(), "that the releases match their repositories");
  }
}
