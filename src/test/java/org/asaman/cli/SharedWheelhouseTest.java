package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.SyncedProjectFixture.formatPinnedRequirement;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a project that fetches its built wheels from a shared directory with `--wheels-from`,
/// instead of committing them to Git.
final class SharedWheelhouseTest {
  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;
  private String wheelhouse;
  private int nextCacheNumber;

  @BeforeEach
  void moveWheelsToWheelhouse() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
    wheelhouse = tempDir.resolve("place").toString();
    fixture.runShell(
        "mkdir ../place; cp wheels/*.whl ../place; git rm -q wheels/*.whl*; echo '*.whl*' > .gitignore");
    fixture.commit();
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// Runs an asaman command with a new, empty cache, to simulate another developer's machine.
  private CliTestRunner.Result runWithEmptyCache(String command, Path target, String... options) {
    return fixture.buildFixture.runWithCache(
        "cache" + nextCacheNumber++,
        Stream.concat(Stream.of(command, target.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private CliTestRunner.Result syncFromWheelhouse(String... options) {
    return runWithEmptyCache(
        "sync",
        fixture.projectDir,
        Stream.concat(Stream.of("--no-install", "--wheels-from", wheelhouse), Stream.of(options))
            .toArray(String[]::new));
  }

  private CliTestRunner.Result verifyWheels(String... options) {
    return runWithEmptyCache("verify", fixture.projectDir.resolve("wheels"), options);
  }

  private void assertNothingToCommit() throws Exception {
    fixture.runShell("test -z \"$(git status --porcelain)\"");
  }

  @Test
  void fetchesAndVerifiesWheelsInFreshCheckout() throws Exception {
    assertExitCode(
        0,
        syncFromWheelhouse("--dry-run"),
        "would fetch, or else build\n + demo==1.0\n + other==1.0\n");
    assertExitCode(
        0, syncFromWheelhouse("--no-build"), "3 fetched\n  not built from source: closed\n");
    assertThat(fixture.projectDir.resolve(DEMO_WHEEL + ".build.json")).doesNotExist();

    assertExitCode(
        0,
        runWithEmptyCache("sync", fixture.projectDir, "--no-install"),
        "3 kept\n  not built from source: closed\n");
    assertThat(assertExitCode(0, verifyWheels("-v"), "2 of 2"))
        .containsOnlyOnce("\nbuild  demo 1.0");
    assertNothingToCommit();
  }

  @Test
  void buildsWheelsMissingFromWheelhouse() throws Exception {
    fixture.runShell("rm ../place/{other,closed}*; cp ../offered/demo* ../place");
    String[] reasons = {"demo==1.0: hash mismatch in ", "other==1.0: not found in "};

    assertExitCode(1, syncFromWheelhouse("--no-build"), reasons);
    assertThat(fixture.projectDir.resolve(DEMO_WHEEL)).doesNotExist();

    assertThat(assertExitCode(0, syncFromWheelhouse("--locked"), reasons))
        .contains("2 built, 1 downloaded");
    assertNothingToCommit();
  }

  @Test
  void fallsBackToSecondWheelhouseForCorruptWheel() throws Exception {
    fixture.runShell(
        "mkdir ../second; cp ../place/demo* ../second; truncate -s 100 ../place/demo*");

    String output =
        assertExitCode(
            0,
            syncFromWheelhouse("--wheels-from", tempDir.resolve("second").toString()),
            "3 fetched");

    assertThat(output).doesNotContain("building", "to build");
  }

  @Test
  void buildsOnlyNewPackageAfterRequirementIsAdded() throws Exception {
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + formatPinnedRequirement("third", fixture.buildFixture.publishSdist("third", "1.0")));

    assertExitCode(1, syncFromWheelhouse("--no-build"), LOCK_FILE, "third==1.0 is not locked");
    assertExitCode(
        0, syncFromWheelhouse(), "4 packages: 3 fetched, 1 to build", "1 built, 3 fetched");

    String verifiedRequirements = fixture.read(VERIFIED_REQUIREMENTS);
    fixture.runShell("rm wheels/*.whl* " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync());
    assertThat(fixture.read(VERIFIED_REQUIREMENTS)).isEqualTo(verifiedRequirements);
  }

  @Test
  void rebuildsFetchedWheelsAfterSettingsChange() throws Exception {
    assertExitCode(0, syncFromWheelhouse());
    fixture.write(
        "asaman.toml",
        fixture
            .read("asaman.toml")
            .replace("hermetic", "source-date-epoch = '1700000000'\nhermetic"));

    assertExitCode(
        0,
        syncFromWheelhouse(),
        "2 built, 1 kept",
        "a new wheel has the name of an old one: demo, other");
    fixture.commit();
    fixture.runShell("git checkout -q HEAD~");
    nextCacheNumber--;

    assertExitCode(0, syncFromWheelhouse("--locked", "--no-build"), "2 fetched, 1 kept");
  }

  @Test
  void addsBuildTagsToWheelsWithoutRebuilding() throws Exception {
    String settings = fixture.read("asaman.toml");
    fixture.write("asaman.toml", "build-tag = 'auto'\n" + settings);
    assertExitCode(
        1,
        verifyWheels("--since", "HEAD"),
        "do not match the `build-tag` setting",
        "hint: run `asaman sync`");
    assertExitCode(1, syncFromWheelhouse("--locked"), VERIFIED_REQUIREMENTS);

    assertExitCode(0, syncFromWheelhouse("--no-build"), "1 fetched, 2 tagged");
    String verifiedRequirements = fixture.read(VERIFIED_REQUIREMENTS);
    assertThat(verifiedRequirements).containsPattern("demo-1.0-0X[0-9a-f]{12}-py3");
    assertExitCode(0, verifyWheels(), "2 of 2");
    fixture.commit();

    fixture.runShell("rm wheels/*.whl* " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync());
    assertThat(fixture.read(VERIFIED_REQUIREMENTS)).isEqualTo(verifiedRequirements);

    fixture.write("asaman.toml", settings);
    assertExitCode(1, verifyWheels("--since", "HEAD"));
    assertExitCode(0, fixture.sync());
    assertExitCode(0, verifyWheels(), "2 of 2");
    fixture.runShell("test -f " + DEMO_WHEEL + "; ! ls wheels/*0X*");
  }

  @Test
  void generatesNewBuildTagWhenWheelContentChanges() throws Exception {
    assertExitCode(0, fixture.sync());
    fixture.write("asaman.toml", "build-tag = 'auto'\n" + fixture.read("asaman.toml"));
    assertExitCode(
        0,
        runWithEmptyCache("sync", fixture.projectDir, "--no-install", "--dry-run"),
        "would add a build tag to");
    assertExitCode(
        0, runWithEmptyCache("sync", fixture.projectDir, "--no-install", "--no-build"), "2 tagged");
    assertExitCode(0, verifyWheels(), "2 of 2");
    fixture.runShell("cp wheels/*.whl ../place");

    assertThat(
            assertExitCode(0, syncFromWheelhouse("--source-date-epoch", "1700000000"), "2 built"))
        .doesNotContain("old one");
    fixture.runShell("cp wheels/*.whl ../place; test $(ls ../place/demo-* | wc -l) = 3");
  }

  @Test
  void enablesWheelBuildTagsByDefaultForNewProjects() throws Exception {
    fixture.runShell("rm " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync("--wheels-from", wheelhouse));
    assertThat(fixture.read("asaman.toml")).doesNotContain("build-tag");

    fixture.runShell("rm wheels/*.whl* " + VERIFIED_REQUIREMENTS + " " + LOCK_FILE);
    assertExitCode(0, fixture.sync("--wheels-from", wheelhouse), "build-tag = \"auto\"");
    fixture.runShell("ls wheels/demo-1.0-0X*");
  }

  @Test
  void keepsUserBuildTagAsPrefixOfGeneratedBuildTag() throws Exception {
    fixture.write(
        "asaman.toml",
        fixture.read("asaman.toml") + "[packages.other]\nbuild-tag = '1_fix202601011200'\n");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.verify("--since", "HEAD"));

    fixture.write("asaman.toml", "build-tag = 'auto'\n" + fixture.read("asaman.toml"));
    assertExitCode(1, fixture.verify("--since", "HEAD"), "do not match the `build-tag` setting");
    assertExitCode(0, fixture.sync(), "2 tagged");
    fixture.runShell("ls wheels/other-1.0-1_fix202601011200X*");
  }

  @Test
  void addsNoBuildTagToWheelOfLocalProject() throws Exception {
    Path project = new SdistBuilder("own", "1.0").writeProject(tempDir.resolve("own"));
    fixture.buildFixture.writeFile("own/asaman.toml", "build-tag = 'auto'\n");

    assertExitCode(
        0,
        fixture.buildFixture.run(
            "build", project.toString(), "-o", tempDir.resolve("dist").toString()));

    assertThat(tempDir.resolve("dist/own-1.0-py3-none-any.whl")).exists();
  }

  @Test
  void rejectsLockFileWithExtraRustCrate() throws Exception {
    fixture.write(
        LOCK_FILE,
        fixture
            .read(LOCK_FILE)
            .replace(
                "name = \"other\"\n",
                "name = \"other\"\ncrates = ['rustls 0.23.99 sha256:" + "a".repeat(64) + "']\n"));

    assertExitCode(1, verifyWheels(), "does not match the locked Rust crates");
  }

  @Test
  void writesSameSbomForFetchedAndBuiltWheels() throws Exception {
    String file = tempDir.resolve("fetched.json").toString();
    assertExitCode(
        1,
        runWithEmptyCache("sbom", fixture.projectDir, "-o", file),
        "the wheels of some locked packages are missing");
    assertExitCode(
        0, runWithEmptyCache("sbom", fixture.projectDir, "-o", file, "--wheels-from", wheelhouse));
    assertThat(Path.of(file))
        .content()
        .contains("pkg:pypi/demo@1.0", "pkg:pypi/closed@1.0", "asaman:origin");

    assertExitCode(0, fixture.sync());
    assertExitCode(
        0,
        runWithEmptyCache(
            "sbom", fixture.projectDir, "-o", tempDir.resolve("built.json").toString()));
    assertThat(tempDir.resolve("built.json")).hasSameBinaryContentAs(Path.of(file));
    assertExitCode(
        2, runWithEmptyCache("sbom", fixture.projectDir, "--python", "3.99"), "only for Python");
  }

  @Test
  void rejectsPublishedWheelDisguisedAsLocalBuild() throws Exception {
    Path publishedWheel = tempDir.resolve("offered/demo-1.0-py3-none-any.whl");
    String builtWheelHash =
        LockAndBuildCommandFixture.sha256(
            Path.of(wheelhouse).resolve(publishedWheel.getFileName()));
    fixture.write(
        VERIFIED_REQUIREMENTS,
        fixture
            .read(VERIFIED_REQUIREMENTS)
            .replace(builtWheelHash, LockAndBuildCommandFixture.sha256(publishedWheel)));
    Files.delete(Path.of(wheelhouse).resolve(publishedWheel.getFileName()));
    Files.copy(publishedWheel, Path.of(wheelhouse).resolve(publishedWheel.getFileName()));

    assertExitCode(
        1,
        syncFromWheelhouse("--no-build"),
        "demo==1.0: ",
        "has no hash for the current build lock");
    assertThat(
            assertExitCode(
                1, verifyWheels("--since", "HEAD"), "a rebuild from source has a different hash"))
        .doesNotContain("1 of 1");

    fixture.runShell("sed -i '/# wheel:/d' " + VERIFIED_REQUIREMENTS);
    assertExitCode(1, syncFromWheelhouse("--no-build"), "missing: demo==1.0");
  }

  @Test
  void acceptsRequirementsFileFromOlderAsamanVersion() throws Exception {
    String verifiedRequirements = fixture.read(VERIFIED_REQUIREMENTS);
    fixture.runShell("sed -i '/# wheel:/d' " + VERIFIED_REQUIREMENTS);

    assertExitCode(0, verifyWheels(), "2 of 2");
    assertExitCode(0, syncFromWheelhouse("--locked", "--no-build"), "3 fetched");
    assertThat(fixture.read(VERIFIED_REQUIREMENTS)).doesNotContain("# wheel:");

    assertExitCode(0, syncFromWheelhouse(), "3 kept");
    assertThat(fixture.read(VERIFIED_REQUIREMENTS)).doesNotContain("# wheel:", "unknown");

    fixture.runShell("rm wheels/*.whl");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, syncFromWheelhouse(), "3 kept");
    assertThat(fixture.read(VERIFIED_REQUIREMENTS)).isEqualTo(verifiedRequirements);
  }

  @Test
  void verifiesProjectWithoutWheelsDirectory() throws Exception {
    fixture.runShell("sed -i 1d requirements.txt");
    assertExitCode(0, fixture.sync());
    fixture.runShell("rm -r wheels");
    fixture.commit();
    assertExitCode(0, verifyWheels(), "2 of 2");
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + formatPinnedRequirement("third", fixture.buildFixture.publishSdist("third", "1.0")));
    assertExitCode(0, syncFromWheelhouse());
    fixture.runShell("rm -r wheels");

    assertThat(assertExitCode(0, verifyWheels("--since", "HEAD", "-v"), "1 of 1"))
        .doesNotContain("build  demo");
    assertThat(fixture.projectDir.resolve("wheels")).doesNotExist();

    fixture.runShell(
        "sed -i '0,/--hash/s//--hash=sha256:"
            + "0".repeat(64)
            + " --hash/' "
            + VERIFIED_REQUIREMENTS);
    assertExitCode(1, verifyWheels("--since", "HEAD"), VERIFIED_REQUIREMENTS);
  }

  @Test
  void detectsHandEditedPylockFile() throws Exception {
    assertExitCode(0, syncFromWheelhouse());
    assertExitCode(0, fixture.generate("--format", "pylock"));
    fixture.runShell("rm wheels/*.whl");
    assertExitCode(0, verifyWheels());
    fixture.runShell("sed -i 's|wheels/demo|elsewhere/demo|' pylock.verified.toml");
    assertExitCode(
        1,
        verifyWheels("--since", "HEAD"),
        "pylock.verified.toml",
        "asaman-generate --format pylock");
  }

  @Test
  void rejectsRequirementsFileThatNamesWrongWheel() throws Exception {
    fixture.write(
        VERIFIED_REQUIREMENTS,
        fixture.read(VERIFIED_REQUIREMENTS).replace("demo-1.0-py3-none", "demo-1.0-py2.py3-none"));

    assertExitCode(
        1, verifyWheels("--since", "HEAD"), "it has the line '# wheel: demo-1.0-py2.py3-none");
    assertExitCode(
        1,
        syncFromWheelhouse("--locked"),
        "demo==1.0 has a `# wheel:` comment for a different wheel");
    assertExitCode(0, syncFromWheelhouse());
    assertNothingToCommit();
  }

  @Test
  void switchesToPublishedWheelWhenOnlyBinaryIsSet() throws Exception {
    assertExitCode(0, syncFromWheelhouse());
    fixture.runShell("mv wheels ../fetched; mkdir wheels");
    fixture.switchToPublishedDemo();
    fixture.runShell("rm -r wheels; mv ../fetched wheels");
    nextCacheNumber--;

    assertExitCode(0, syncFromWheelhouse("--locked"), "1 downloaded, 2 kept");
  }

  @Test
  void failsOnMissingWheelWhenBuildingIsDisabled() {
    assertExitCode(1, fixture.sync("--no-build", "--dry-run"), "pass that URL to `--wheels-from`");
    assertThat(assertExitCode(2, verifyWheels("--quick", "-v"), "remove `--quick`"))
        .doesNotContain("build  demo");
  }

  @Test
  void showsInjectedCodeOfTamperedWheel() throws Exception {
    fixture.createTamperedCopy();
    fixture.runShell("cp ../marked/" + DEMO_WHEEL + " wheels");

    assertExitCode(1, verifyWheels(), "was changed", "MARKER = 1");
  }

  @Test
  void reportsGitLfsPointerInPlaceOfWheel() throws Exception {
    fixture.write(DEMO_WHEEL, "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 1\n");

    assertExitCode(2, fixture.sync("--locked"), "is a Git LFS pointer");
    assertExitCode(1, verifyWheels(), "is a Git LFS pointer");
    fixture.write(DEMO_WHEEL + ".build.json", "{}");
    assertExitCode(
        2,
        runWithEmptyCache("verify", fixture.projectDir.resolve(DEMO_WHEEL)),
        "is a Git LFS pointer");

    fixture.runShell("mv " + DEMO_WHEEL + " ../place");
    assertExitCode(1, syncFromWheelhouse("--no-build"), "a Git LFS pointer");
  }
}
