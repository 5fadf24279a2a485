package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that asaman is not misled when someone edits the output of `asaman sync`, such as the
/// wheels or their `.build.json` files.
final class TamperedSyncOutputTest {
  private static final String DEMO_BUILD_RECORD = DEMO_WHEEL + ".build.json";
  private static final String REMOVE_WHEEL_COMMENTS_SCRIPT =
      "sed -i -E '/# (wheel|inputs):/d' " + VERIFIED_REQUIREMENTS;
  private static final String GIT_IGNORE_WHEELS_SCRIPT =
      "git rm -q --cached wheels/*.whl*; echo '*.whl*' > .gitignore; git add -A; git commit -qm ignore";
  private static SyncedProjectFixture fixture;
  private static List<String> originalCommandOutputs;
  private static String originalSbom;

  @BeforeAll
  static void setUp(@TempDir Path tempDir) throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
    fixture.createTamperedCopy();
    originalCommandOutputs = collectCommandOutputs();
    originalSbom = generateSbom();
  }

  @AfterEach
  void reset() throws Exception {
    fixture.reset();
  }

  @AfterAll
  static void tearDown() {
    fixture.close();
  }

  private static CliTestRunner.Result runAffected(String requirement, String directory) {
    return fixture.runWithoutCacheDirOption(
        "asaman", "affected", requirement, fixture.projectDir.resolve(directory).toString());
  }

  private static String generateRequirements() throws IOException {
    assertExitCode(0, fixture.generate("-o", fixture.projectDir.resolve("../part.txt").toString()));
    return fixture.read("../part.txt");
  }

  /// Runs `asaman-generate` and `asaman affected`, and returns their outputs for comparison before
  /// and after tampering.
  private static List<String> collectCommandOutputs() throws IOException {
    CliTestRunner.Result affectedResult = runAffected("tool<2", "wheels");
    assertExitCode(1, affectedResult, "built with tool 1.0");
    return List.of(generateRequirements(), affectedResult.out(), runAffected("tool<2", ".").out());
  }

  private static String generateSbom() {
    return assertExitCode(
        0,
        fixture.buildFixture.run("sbom", fixture.projectDir.toString(), "-q"),
        "pkg:pypi/demo@1.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm wheels/*.json",
        "echo damaged > " + DEMO_BUILD_RECORD,
        "sed -i s/tool/other/ " + DEMO_BUILD_RECORD,
        "cp ../marked/" + DEMO_BUILD_RECORD + " wheels",
        "cp " + DEMO_BUILD_RECORD + " wheels/closed-1.0-py3-none-any.whl.build.json",
        "cp " + DEMO_BUILD_RECORD + " wheels/gone-1.0-py3-none-any.whl.build.json"
      })
  void ignoresTamperedBuildRecordsInWheelsDirectory(String script) throws Exception {
    fixture.runShell(script);
    assertThat(collectCommandOutputs()).isEqualTo(originalCommandOutputs);
    assertThat(generateSbom()).isEqualTo(originalSbom);
    assertExitCode(0, fixture.generate("--check"));
    assertExitCode(0, fixture.sync("--locked"), "3 kept");
    assertExitCode(0, fixture.verify("--since", "HEAD"), "3 wheels unchanged");
    assertExitCode(0, fixture.verify(), "2 of 2 wheels match");
    assertExitCode(0, fixture.sync());
    fixture.runShell("git diff --exit-code -- . ':!*.json'");
  }

  @Test
  void ignoresForgedBuildRecordWhenSyncOutputHasLegacyFormat() throws Exception {
    fixture.runShell(REMOVE_WHEEL_COMMENTS_SCRIPT + "; sed -i s/tool/forged/ " + DEMO_BUILD_RECORD);
    assertThat(collectCommandOutputs()).isEqualTo(originalCommandOutputs);
    assertThat(generateSbom()).isEqualTo(originalSbom);
  }

  @Test
  void findsWheelsAffectedByTransitiveBuildDependency() throws Exception {
    fixture.buildFixture.publishSdist("maker", "1.0", "tool");
    fixture.write(
        "requirements.txt",
        SyncedProjectFixture.formatPinnedRequirement(
            "user", fixture.buildFixture.publishSdist("user", "1.0", "maker")));
    assertExitCode(0, fixture.sync("--exclude-newer", "2025-01-01"));
    assertExitCode(1, runAffected("tool", "wheels"), "user-1.0", "built with tool 1.0");
  }

  @Test
  void keepsForgedBuildMetadataOutOfSbom() throws Exception {
    fixture.runShell("sed -i s/tool/forged/ " + DEMO_BUILD_RECORD);
    assertExitCode(
        0,
        fixture.buildFixture.run(
            "evidence",
            fixture.projectDir.resolve("wheels").toString(),
            "-o",
            fixture.projectDir.resolve("../evidence.zip").toString()));
    fixture.runShell("python3 -m zipfile -e ../evidence.zip ../evidence");
    assertThat(fixture.read("../evidence/bom.cdx.json"))
        .contains("pkg:pypi/tool@1.0")
        .doesNotContain("forged");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm wheels/*.whl*",
        "cp ../marked/wheels/demo* wheels",
        "cp ../marked/" + DEMO_WHEEL + " wheels/demo-1.0-1-py3-none-any.whl"
      })
  void keepsTamperedWheelHashesOutOfRequirementsFile(String script) throws Exception {
    fixture.runShell(script);
    assertThat(collectCommandOutputs()).isEqualTo(originalCommandOutputs);
    assertExitCode(0, fixture.generate());
    fixture.runShell(
        "git diff --exit-code " + VERIFIED_REQUIREMENTS + "; " + REMOVE_WHEEL_COMMENTS_SCRIPT);
    assertThat(generateRequirements()).isEqualTo(originalCommandOutputs.getFirst());
    assertExitCode(1, runAffected("tool<2", "wheels"), "built with tool 1.0");
  }

  @Test
  void refusesToGenerateHashesForTamperedWheel() throws Exception {
    fixture.runShell("cp ../marked/wheels/demo* wheels");
    String notFoundMessage = "wheel of demo==1.0 was not found";
    assertExitCode(1, fixture.generate("--check"), notFoundMessage);
    assertExitCode(
        1,
        runAffected("tool", "wheels"),
        "not searched, because your project does not use them\n  demo-1.0");
    assertExitCode(1, fixture.generate("--format", "pylock"), notFoundMessage);
    assertExitCode(
        1,
        fixture.generate("-w", fixture.projectDir.resolve("wheels").toString()),
        notFoundMessage);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm " + VERIFIED_REQUIREMENTS,
        "rm " + LOCK_FILE,
        "sed -i \"0,/--hash/s//--hash=sha256:$(printf %064d 0) --hash/\" " + VERIFIED_REQUIREMENTS,
        "sed -i -E 's/tool-1.0/tool-2.0/; /name = \"tool\"/{n;s/1.0/2.0/}' " + LOCK_FILE,
        "sed -i \"1i build-tag = 'auto'\" asaman.toml"
      })
  void suggestsSyncWhenLockFileOrHashesAreOutdated(String script) throws Exception {
    fixture.runShell(script);
    assertExitCode(
        1,
        fixture.generate("-o", fixture.projectDir.resolve("part.txt").toString()),
        "run `asaman sync`");
    assertExitCode(1, runAffected("tool<2", "wheels"), "built with tool 1.0", "run `asaman sync`");
    assertThat(assertExitCode(1, fixture.buildFixture.run("sbom", fixture.projectDir.toString())))
        .containsPattern("run( `|:\n  )asaman sync");
    assertThat(fixture.projectDir.resolve("part.txt")).doesNotExist();
  }

  @Test
  void reportsBuildDependenciesAsUnknownWhenRecordsAreDeleted() throws Exception {
    fixture.runShell("rm " + LOCK_FILE + " " + DEMO_BUILD_RECORD);
    assertThat(
            assertExitCode(
                1,
                runAffected("unused", "wheels"),
                "unverified build records",
                "build dependencies are unknown",
                "demo-1.0"))
        .doesNotContain("built with unused");
  }

  @Test
  void refusesToWriteSbomFromOutdatedLockFile() {
    fixture.write("uv.toml", "extra-build-dependencies.demo = ['extra']\n");
    assertExitCode(
        1,
        fixture.buildFixture.run("sbom", fixture.projectDir.toString()),
        "your package manager changed",
        "run `asaman sync`");
  }

  @Test
  void failsWhenCommittedWheelIsMissing() throws Exception {
    fixture.runShell("rm wheels/*.json " + DEMO_WHEEL);
    assertExitCode(1, fixture.verify(), "its wheel is missing");
    fixture.runShell("git rm -rq --cached wheels");
    assertExitCode(0, fixture.verify(), "2 of 2 wheels match");
  }

  @Test
  void rejectsTamperedWheelDespiteForgedHashes() throws Exception {
    fixture.runShell(fixture.createWheelForgeryScript());
    assertExitCode(1, fixture.sync("--locked"), "lists another hash for the same inputs");
  }

  @Test
  void rejectsRenamedWheel() throws Exception {
    fixture.runShell(
        REMOVE_WHEEL_COMMENTS_SCRIPT
            + "; mv "
            + DEMO_WHEEL
            + " wheels/demo-1.0-1-py3-none-any.whl");
    assertExitCode(1, fixture.verify(), "demo 1.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sed -i /^other/d requirements.txt",
        "echo \"source-date-epoch = '1700000000'\" >> asaman.toml"
      })
  void reportsLeftoverWheelFromOlderCommitAsOutdated(
      String updateScript, @TempDir Path oldWheelsDir) throws Exception {
    fixture.runShell(
        GIT_IGNORE_WHEELS_SCRIPT + "; cp wheels/*.whl " + oldWheelsDir + "; " + updateScript);
    assertExitCode(0, fixture.sync());
    fixture.runShell("git commit -qam update; rm wheels/*.whl*; cp " + oldWheelsDir + "/* wheels");
    // Use an empty cache, so that asaman has no cached record of the wheels that earlier syncs
    // wrote.
    String cache = oldWheelsDir.resolve("cache").toString();
    String wheels = fixture.projectDir.resolve("wheels").toString();
    assertThat(
            assertExitCode(
                1,
                fixture.buildFixture.runWithCache(
                    cache, "verify", wheels, "--accept", "--reason=update"),
                "other-1.0-py3-none-any.whl",
                "is outdated",
                "run:\n  asaman sync"))
        .doesNotContain("who ", "changed", "differs");
    assertExitCode(
        0,
        fixture.buildFixture.runWithCache(
            cache, "sync", fixture.projectDir.toString(), "--no-install", "--locked"));
    assertExitCode(0, fixture.verify("--since", "HEAD"));
  }

  @Test
  void reportsWheelWithUnknownHashAsModified() throws Exception {
    fixture.runShell(
        GIT_IGNORE_WHEELS_SCRIPT
            + "; rm "
            + DEMO_BUILD_RECORD
            + "; cp ../offered/demo*.whl wheels");
    assertThat(assertExitCode(1, fixture.verify("--since", "HEAD"), "was changed"))
        .doesNotContain("outdated");
  }
}
