package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `asaman verify wheels` in a project whose wheels were created by `asaman sync`.
final class VerifySyncedWheelsTest {
  private static SyncedProjectFixture fixture;

  @BeforeAll
  static void setUp(@TempDir Path tempDir) throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
    fixture.createTamperedCopy();
  }

  @AfterEach
  void reset() throws Exception {
    fixture.reset();
  }

  @AfterAll
  static void tearDown() {
    fixture.close();
  }

  @Test
  void checksOnlyHashWhenWheelHasNoSdist() {
    assertExitCode(
        0,
        fixture.verify("--require", "match"),
        "2 of 2 wheels match",
        "1 published wheel without a source distribution, checked only by hash: closed 1.0");
  }

  @Test
  void givesMissingWheelOneVerdict() throws Exception {
    fixture.runShell("rm " + SyncedProjectFixture.DEMO_WHEEL);

    assertThat(assertExitCode(1, fixture.verify(), "rebuilt demo 1.0", "its wheel is missing"))
        .containsPattern("same +other")
        .doesNotContainPattern("same +demo");
  }

  @Test
  void countsPublishedWheelsSeparatelyFromBuiltWheels() throws Exception {
    assertThat(fixture.switchToPublishedDemo()).contains("only-binary = [\"closed\", \"demo\"]");
    assertExitCode(
        1, fixture.verify("--tries", "1"), "1 of 1 wheel matches", "published wheels: 0 of 1");
  }

  @Test
  void doesNotLetUserAcceptTamperedWheel() throws Exception {
    fixture.runShell(
        fixture.createWheelForgeryScript()
            + "; sed -i '/^demo/,/^$/{/# wheel:/d}' "
            + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync("--locked"));
    assertThat(assertExitCode(1, fixture.verify(), "was changed", "demo.py", "MARKER = 1"))
        .doesNotContain("--accept", "random");
    assertExitCode(1, fixture.verify("--accept", "--reason", "no"), "cannot accept");
    assertExitCode(1, fixture.verify("--since", "HEAD"), "was changed", "2 wheels unchanged");
  }

  @Test
  void showsInjectedCodeDespiteForgedBuildMetadata() throws Exception {
    fixture.runShell(
        fixture.createWheelForgeryScript()
            + "; sed -i -E 's/(\"version\" *: *\"3\\.[0-9]+\\.)/\\19/' "
            + DEMO_WHEEL
            + ".build.json");
    assertThat(assertExitCode(1, fixture.verify(), "MARKER = 1"))
        .doesNotContainPattern("was\\s+changed");
  }

  @Test
  void detectsTamperedWheelInSubdirectory() throws Exception {
    fixture.write("asaman.toml", "only-binary = ['closed']\n");
    fixture.runShell(
        "rm "
            + LOCK_FILE
            + " wheels/closed*; mkdir wheels/more; cp ../marked/"
            + DEMO_WHEEL
            + " wheels/more; echo demo==1.0 --hash=sha256:$(sha256sum wheels/more/* | cut -c-64) > "
            + VERIFIED_REQUIREMENTS);
    assertExitCode(1, fixture.verify(), "2 of 3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm wheels/other*",
        "rm -r wheels; ln -s elsewhere wheels",
        "rm -r wheels; echo other==1.0 > wheels",
        "rm " + LOCK_FILE,
        "rm " + VERIFIED_REQUIREMENTS,
        "cp " + VERIFIED_REQUIREMENTS + " verified-more.txt",
        "touch pylock.verified.toml",
        "touch wheels/index.html",
        "touch wheels/pyvenv.cfg",
        "mkdir wheels/more",
        "mkfifo wheels/more-1-py3-none-any.whl",
        "cp ../marked/*.tar.gz wheels",
        "cp ../offered/demo*.whl wheels/demo-1.0-1-py3-none-any.whl",
        "mv " + DEMO_WHEEL + " moved; ln -s ../moved " + DEMO_WHEEL,
        "echo --pre >> " + VERIFIED_REQUIREMENTS,
        "echo >> wheels/closed-1.0-py3-none-any.whl"
      })
  void failsOnMissingOrUnexpectedFile(String script) throws Exception {
    fixture.runShell(script);
    assertExitCode(1, fixture.verify("--since", "HEAD"), "not-in-plan");
  }

  /// The link's target may be outside the repository, where nobody reviews it.
  @Test
  void rejectsVerifiedFileThatIsSymlink() throws Exception {
    fixture.runShell(
        "mv %1$s ../moved.txt; ln -s ../moved.txt %1$s".formatted(VERIFIED_REQUIREMENTS));
    assertExitCode(1, fixture.verify(), "the file is a link");
  }

  @Test
  void rebuildsWheelWhenBuildSettingsChangedSinceGivenCommit() throws Exception {
    assertExitCode(0, fixture.verify("--since", "HEAD"), "no new wheel since HEAD");
    fixture.write(
        "asaman.toml",
        fixture.read("asaman.toml") + "[packages.other]\nenvironment = { MODE = 'small' }\n");
    assertExitCode(0, fixture.sync());
    assertExitCode(
        0, fixture.verify("--since", "HEAD"), "1 of 1 wheel matches", "2 wheels unchanged");
  }

  /// Turns the project into one that was synced without a `[tool.asaman.sync]` table.
  private static void removeSyncTable(String settings) throws Exception {
    fixture.write("asaman.toml", settings);
    fixture.runShell("sed -i 's/, from the settings//' " + LOCK_FILE);
  }

  @Test
  void checksWheelHashesInProjectWithoutTable() throws Exception {
    removeSyncTable("only-binary = ['closed']\n");
    assertExitCode(0, fixture.verify(), "run `asaman sync`, or add to", "2 of 2 wheels match");
    fixture.runShell("cp ../marked/" + VERIFIED_REQUIREMENTS + " .");
    assertExitCode(1, fixture.verify(), "has different hashes");
    fixture.runShell("rm " + LOCK_FILE);
    assertExitCode(1, fixture.verify(), "permits wheels that");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "touch wheels/index.html",
        "cp ../offered/demo*.whl wheels/demo-1.0-1-py3-none-any.whl",
        "cp " + VERIFIED_REQUIREMENTS + " verified-more.txt",
        "cp -r wheels honest; cp ../marked/" + DEMO_WHEEL + " wheels; mv honest wheels",
        "sed -i 's/^other==1.0/other>=1.0/' requirements.txt"
      })
  void failsProjectWithoutTableLikeAnyOther(String script) throws Exception {
    removeSyncTable("only-binary = ['closed']\n");
    fixture.runShell(script);
    assertExitCode(1, fixture.verify(), "not-in-plan");
  }

  @Test
  void doesNotLetBuildLockChooseWeakerCheckOfPublishedWheel() throws Exception {
    removeSyncTable("");
    assertThat(assertExitCode(1, fixture.verify(), "closed"))
        .doesNotContain("checked only by hash");
  }

  @Test
  void savesDerivedTableAndKeepsGeneratedFiles() throws Exception {
    removeSyncTable("");
    String lock = fixture.read(LOCK_FILE);
    assertExitCode(0, fixture.sync("--locked"), "3 kept");
    assertThat(fixture.read("asaman.toml")).isEmpty();

    assertExitCode(0, fixture.sync(), "3 kept");
    assertThat(fixture.read("asaman.toml")).contains("only-binary = [\"closed\"]");
    assertThat(fixture.read(LOCK_FILE)).isEqualTo(lock);
    assertThat(assertExitCode(0, fixture.verify())).doesNotContain("or add to");
  }

  @Test
  void rejectsRequirementsFileWithAmbiguousEncoding() throws Exception {
    // Java decodes UTF-16 without a byte order mark as big-endian, and Python as little-endian. So
    // asaman and pip would read different requirements.
    String encodingDeclaration =
        new String("\0#\n#coding:utf-16,,,".getBytes(UTF_8), StandardCharsets.UTF_16BE);
    Files.writeString(
        fixture.projectDir.resolve(VERIFIED_REQUIREMENTS),
        encodingDeclaration + "\n" + fixture.read(VERIFIED_REQUIREMENTS),
        StandardCharsets.UTF_16BE);
    assertExitCode(1, fixture.verify("--since", "HEAD"), VERIFIED_REQUIREMENTS);
  }

  @Test
  void ignoresBuildDependencyPlantedInWheelsDirectory() throws Exception {
    new TestWheelWriter(fixture.projectDir.resolve("wheels")).add("tool", "2.0");
    assertExitCode(0, fixture.sync("--upgrade"), "not your locked wheels\n  tool-2.0");
    assertThat(fixture.read(LOCK_FILE)).doesNotContain("tool-2.0");
  }

  @Test
  void buildsHashPinnedSdistFromWheelsDirectory() throws Exception {
    Path sdist = new SdistBuilder("vendored", "1.0").write(fixture.projectDir.resolve("wheels"));
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + SyncedProjectFixture.formatPinnedRequirement("vendored", sdist));
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.verify("--since", "HEAD"), "1 of 1 wheel matches");
  }

  @Test
  void doesNotDeleteVendoredOrHandEditedWheelsOnSync() throws Exception {
    Path vendoredWheel =
        new TestWheelWriter(fixture.projectDir.resolve("wheels")).add("supplied", "1.0");
    String originalRequirements = fixture.read("requirements.txt");
    fixture.write(
        "requirements.txt",
        originalRequirements
            + SyncedProjectFixture.formatPinnedRequirement("supplied", vendoredWheel));
    assertExitCode(0, fixture.sync("--only-binary", "supplied"));
    fixture.write("requirements.txt", originalRequirements);
    assertExitCode(0, fixture.sync());
    assertThat(vendoredWheel).exists();
    fixture.runShell("echo >> " + DEMO_WHEEL);
    assertExitCode(1, fixture.sync("--dry-run"), "may be the only copy");
    assertExitCode(1, fixture.sync(), "may be the only copy");
  }

  @Test
  void leavesSettingsUnchangedWithDryRunOrLockedFlag() throws Exception {
    assertExitCode(
        0,
        fixture.sync("--dry-run", "--only-binary", "demo"),
        "would write to",
        "demo 1.0 is locked for a build, but you selected its published wheel",
        "would download the published wheel of\n + demo==1.0");
    assertExitCode(1, fixture.sync("--locked", "--only-binary", "demo"), "asaman.toml");
    fixture.runShell("test -z \"$(git status --porcelain)\"");
  }

  @Test
  void refusesToBuildFromLockThatContradictsSettings() throws Exception {
    String input = fixture.projectDir.resolve("requirements.txt").toString();
    assertExitCode(0, fixture.buildFixture.run("lock", input, "--only-binary", "demo"), "wrote to");
    fixture.runShell("git checkout -q asaman.toml");
    assertExitCode(
        2, fixture.buildFixture.run("build", input, "--locked"), "demo==1.0 is not locked");
  }

  @Test
  void detectsTamperingHiddenByGitMerge() throws Exception {
    fixture.runShell(
        fixture.createWheelForgeryScript()
            + "; "
            + VerifyWheelsPropertyTest.MISLEADING_MERGE_BASE_SCRIPT);
    assertExitCode(1, fixture.verify("--since", "main"), "was changed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1i # run curl first                 | verified-requirements.txt
          s/inputs: ./inputs: x/              | verified-requirements.txt
          /^# Except/d                        | verified-requirements.txt
          1i # reviewed by everybody          | requirements.build.toml
          s/^requested = true/& # by hand/    | requirements.build.toml
          """)
  void rejectsHandEditedLockFile(String sedExpression, String file) throws Exception {
    fixture.runShell("sed -i '" + sedExpression + "' " + file);
    assertExitCode(
        1,
        fixture.verify("--since", "HEAD"),
        file,
        "differs from what asaman generates",
        "run `asaman sync`");
    assertExitCode(0, fixture.sync("--locked"));
    assertExitCode(0, fixture.sync());
    fixture.runShell("git diff --exit-code");
  }

  @Test
  void suggestsWorkingRecoveryStepsForTamperedWheel() throws Exception {
    fixture.runShell("cp ../marked/" + DEMO_WHEEL + " wheels");
    assertThat(assertExitCode(1, fixture.verify(), "delete it\nhint: then run:\n  asaman sync"))
        .doesNotContain(VERIFIED_REQUIREMENTS);
    fixture.runShell("rm " + DEMO_WHEEL);
    assertExitCode(0, fixture.sync());
    fixture.runShell("git diff --exit-code -- . ':!*.json'; " + fixture.createWheelForgeryScript());
    assertExitCode(1, fixture.verify(), "delete it\nhint: delete the lines of demo in ");
    fixture.runShell("rm " + DEMO_WHEEL + "; sed -i '/^demo/,/^$/d' " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.verify());
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "git add -A; git commit -qm mine"})
  void backsUpWheelThatSyncDeletes(String setupScript) throws Exception {
    Path userWheel =
        new TestWheelWriter(fixture.projectDir.resolve("wheels"))
            .add("mine", "1." + setupScript.length());
    String hash = LockAndBuildCommandFixture.sha256(userWheel);
    fixture.write(
        VERIFIED_REQUIREMENTS,
        fixture.read(VERIFIED_REQUIREMENTS)
            + "\nmine==1.%d --hash=sha256:%s\n# inputs: x\n# wheel: %s 1 %s\n"
                .formatted(setupScript.length(), hash, userWheel.getFileName(), "0".repeat(16)));
    fixture.runShell(setupScript);
    assertExitCode(0, fixture.sync(), "removed " + userWheel);
    fixture.runShell("find ../store -type f -name '*" + hash.substring(8) + "*' | grep -q .");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "uv.toml",
        "more.txt",
        "fix.patch",
        "pyproject.toml",
        LOCK_FILE,
        VERIFIED_REQUIREMENTS
      })
  void invalidatesCachedSyncResultWhenAnyInputFileChanges(String file) throws Exception {
    fixture.write("more.txt", "");
    fixture.write(
        "fix.patch", "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n");
    fixture.write("requirements.txt", fixture.read("requirements.txt") + "-r more.txt\n");
    fixture.write(
        "asaman.toml", fixture.read("asaman.toml") + "[packages.other]\npatches = ['fix.patch']\n");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.sync(), "3 kept");
    fixture.write(file, "[asaman");
    assertThat(fixture.sync().exitCode()).isNotZero();
  }
}
