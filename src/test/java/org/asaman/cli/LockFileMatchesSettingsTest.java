package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.LOCK_FILE;
import static org.asaman.cli.SyncedProjectFixture.VERIFIED_REQUIREMENTS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that verification fails when the lock file violates a project setting, such as
/// `exclude-newer`.
final class LockFileMatchesSettingsTest {
  private static final String LATE_UPLOAD_TIME = "2024-02-20T00:00:00Z";
  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;

  @BeforeEach
  void syncProject() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
  }

  @AfterEach
  void stopIndex() {
    fixture.close();
  }

  private void prependLine(String file, String line) throws IOException {
    fixture.write(
        file,
        line + "\n" + (Files.exists(fixture.projectDir.resolve(file)) ? fixture.read(file) : ""));
  }

  @Tag("heavy")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uv.toml     | exclude-newer = "2024-02-10"              | 2.0 | tool-2.0-py3-none-any.whl
          uv.toml     | exclude-newer = "2024-02-10"              | 1.0 | tool-1.0-1-py3-none-any.whl
          uv.toml     | exclude-newer-package.tool = "2024-02-10" | 2.0 | tool-2.0-py3-none-any.whl
          asaman.toml | exclude-newer = "2024-02-10"              | 2.0 | tool-2.0-py3-none-any.whl
          """)
  void rejectsBuildDependencyUploadedAfterCutoffDate(
      String file, String setting, String version, String wheel) throws Exception {
    fixture.buildFixture.publishWheel(wheel, "tool", version, LATE_UPLOAD_TIME);
    Files.delete(fixture.projectDir.resolve(VERIFIED_REQUIREMENTS));
    assertExitCode(0, fixture.sync("--upgrade", "--exclude-newer", "2025-01-01"));
    prependLine(file, setting);
    assertExitCode(1, fixture.verify(), "uploaded on " + LATE_UPLOAD_TIME, "asaman sync");
    assertExitCode(0, fixture.sync());
    assertExitCode(0, fixture.verify());
  }

  /// [ChangedExcludeNewerTest] has a late version of the tool, with each kind of setting.
  @Test
  void rejectsLateWheelOfOldBuildDependency() throws Exception {
    rejectsBuildDependencyUploadedAfterCutoffDate(
        "uv.toml", "exclude-newer = '2024-02-10'", "1.0", "tool-1.0-1-py3-none-any.whl");
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "source"})
  void appliesCutoffDateToSdistsOfBuildDependencies(String buildDeps) throws Exception {
    fixture.buildFixture.publishWheel("tool-2.0-py3-none-any.whl", "tool", "2.0", LATE_UPLOAD_TIME);
    fixture.buildFixture.publishSdist("tool", "2.0");
    fixture.write("uv.toml", buildDeps.equals("binary") ? "no-binary-package = ['tool']\n" : "");
    assertExitCode(
        0, fixture.sync("--upgrade", "--exclude-newer", "2025-01-01", "--build-deps", buildDeps));
    prependLine("uv.toml", "exclude-newer = '2024-02-10'");
    assertExitCode(1, fixture.verify(), "tool 2.0, uploaded on");
    prependLine("asaman.toml", "exclude-newer = '2025-01-01'");
    assertExitCode(0, fixture.verify());
  }

  @Test
  void readsUploadTimeFromIndexInsteadOfLockFile() throws Exception {
    fixture.buildFixture.publishWheel("tool-2.0-py3-none-any.whl", "tool", "2.0", LATE_UPLOAD_TIME);
    fixture.write("uv.toml", "exclude-newer = '2024-02-25'\n");
    assertExitCode(0, fixture.sync("--upgrade"));
    fixture.runShell(
        "rm wheels/demo*; sed -i 's/02-25/02-10/; s/02-20/02-02/' uv.toml " + LOCK_FILE);
    assertThat(fixture.sync().err()).contains("tool 2.0, uploaded on " + LATE_UPLOAD_TIME);
  }

  @Test
  void warnsWhenLockedDependencyIsYoungerThanMinimumAge() {
    fixture.write("uv.toml", "exclude-newer = '7 days'\n");
    assertExitCode(0, fixture.sync());
    assertThat(assertExitCode(0, fixture.verify())).doesNotContain("exclude-newer");
    fixture.write("uv.toml", "exclude-newer = '9000 weeks'\n");
    assertExitCode(0, fixture.verify(), "newer than `exclude-newer` allows");
  }

  private CliTestRunner createRunnerWithVariable(String name, String value) {
    return new CliTestRunner(
        tempDir,
        Optional.of(fixture.buildFixture.index),
        (variables, out, err, arguments) -> {
          variables.put(name, value);
          return new CommandLineRunner("asaman", new Console(variables, out, err)).run(arguments);
        });
  }

  @ParameterizedTest
  @CsvSource({"UV_NO_CONFIG, 1", "UV_EXCLUDE_NEWER, 2025-01-01"})
  void prefersExcludeNewerInUvTomlOverEnvVariables(String name, String value) {
    fixture.write("uv.toml", "exclude-newer = '2020-01-01'\n");
    assertExitCode(
        1,
        createRunnerWithVariable(name, value)
            .run("verify", fixture.projectDir.resolve("wheels").toString()),
        "newer than `exclude-newer` allows");
  }

  @Test
  void warnsWhenLockViolatesUvExcludeNewerEnvVariable() {
    CliTestRunner cliRunner = createRunnerWithVariable("UV_EXCLUDE_NEWER", "2020-01-01");
    assertExitCode(
        0,
        cliRunner.run("verify", fixture.projectDir.resolve("wheels").toString()),
        "newer than `exclude-newer` allows");
    assertExitCode(0, cliRunner.run("sbom", fixture.projectDir.toString()), "pkg:pypi/demo@1.0");
  }

  @Test
  void ignoresCutoffDateWhenIndexHasNoUploadTimes() {
    FakeIndex _ =
        fixture
            .buildFixture
            .index
            .remove("tool")
            .add(
                "tool",
                "tool-1.0-py3-none-any.whl",
                LockAndBuildCommandFixture.readBytes(
                    tempDir.resolve("offered/tool-1.0-py3-none-any.whl")));
    fixture.write("uv.toml", "exclude-newer = '2020-01-01'\n");
    assertExitCode(0, fixture.verify());
  }

  @Test
  void failsVerificationWhenToolchainSettingChanges() throws Exception {
    prependLine("asaman.toml", "toolchain = 'gcc=14'");
    assertExitCode(1, fixture.verify(), "do not match your `toolchain` setting");
  }

  @Test
  void rejectsLockedWheelWithUnsuitablePlatformTag() throws Exception {
    String architecture = System.getProperty("os.arch").replace("amd64", "x86_64");
    Map<Path, String> expectedErrorsByWheel = new LinkedHashMap<>();
    Path lockedWheel = publishClosedSourceWheel("py3-none-manylinux_2_24_" + architecture);
    expectedErrorsByWheel.put(lockedWheel, "");
    expectedErrorsByWheel.put(
        publishClosedSourceWheel("py3-none-manylinux2014_" + architecture), "");
    expectedErrorsByWheel.put(
        publishClosedSourceWheel("py3-none-musllinux_1_2_" + architecture), "is incompatible");
    expectedErrorsByWheel.put(
        publishClosedSourceWheel("cp399-abi3-manylinux2014_" + architecture), "is incompatible");
    expectedErrorsByWheel.put(
        publishClosedSourceWheel("cp36-cp36m-manylinux2014_" + architecture),
        "is missing the published wheel");
    expectedErrorsByWheel.put(
        publishClosedSourceWheel("py3-none-win_amd64"), "is missing the published wheel");
    expectedErrorsByWheel.put(publishClosedSourceWheel("py30-none-any"), "is a better match");
    fixture.write(
        "requirements.txt",
        SyncedProjectFixture.formatPinnedRequirement(
            "closed", expectedErrorsByWheel.keySet().toArray(Path[]::new)));
    assertExitCode(0, fixture.sync());
    fixture.commit();
    for (var entry : expectedErrorsByWheel.entrySet()) {
      Path wheel = entry.getKey();
      fixture.runShell(
          "rm wheels/*.whl; cp %s wheels; sed -i 's/%s/%s/g; s/%s/%s/; s/size = [0-9]*/size = %d/' %s %s"
              .formatted(
                  wheel,
                  lockedWheel.getFileName(),
                  wheel.getFileName(),
                  LockAndBuildCommandFixture.sha256(lockedWheel),
                  LockAndBuildCommandFixture.sha256(wheel),
                  Files.size(wheel),
                  LOCK_FILE,
                  VERIFIED_REQUIREMENTS));
      assertExitCode(entry.getValue().isEmpty() ? 0 : 1, fixture.verify(), entry.getValue());
      fixture.reset();
    }
  }

  @Test
  void pinsABetterPublishedWheelOnceTheRequirementAllowsIt() throws Exception {
    Path first = publishClosedSourceWheel("py30-none-any");
    fixture.write(
        "requirements.txt", SyncedProjectFixture.formatPinnedRequirement("closed", first));
    assertExitCode(0, fixture.sync());
    Path better = publishClosedSourceWheel("py31-none-any");
    fixture.write(
        "requirements.txt", SyncedProjectFixture.formatPinnedRequirement("closed", first, better));

    assertExitCode(0, fixture.sync());

    assertThat(fixture.read(LOCK_FILE)).contains("closed-1.0-py31-none-any.whl");
    assertExitCode(0, fixture.verify());
  }

  private Path publishClosedSourceWheel(String tag) {
    return fixture.buildFixture.publishWheel(
        "closed-1.0-" + tag + ".whl", "closed", "1.0", LATE_UPLOAD_TIME);
  }

  @Test
  void checksGitDependencyVersionAgainstRepositoryTags() throws Exception {
    new SdistBuilder("demo", "1.0")
        .appendToBackend(
            "VERSION = os.popen('git describe --tags').read().strip().lstrip('v') or '1.0'\n")
        .writeProject(tempDir.resolve("upstream"));
    fixture.runShell(
        """
        cd ../upstream; rm PKG-INFO; git init -q; git add -A
        git -c user.name=t -c user.email=t@example.org commit -qm first
        echo "demo @ git+file://$PWD@$(git rev-parse HEAD)" > ../app/requirements.txt
        """);
    assertExitCode(0, fixture.sync("--accept", "--reason", "our fork"));
    fixture.runShell("git -C ../upstream tag v2.0");
    assertExitCode(0, verifyWithEmptyCache("tagged"));

    prependLine("asaman.toml", "packages.'demo>=2'.environment.MODE = 'safe'");
    assertExitCode(
        1, verifyWithEmptyCache("settings"), "has version 2.0, not 1.0", "--upgrade demo");
    assertExitCode(0, fixture.sync("--upgrade", "demo"), "2.0");
    assertExitCode(0, verifyWithEmptyCache("renewed"));

    fixture.runShell("cd ../upstream; git tag -d v2.0; git tag v3.0");
    assertExitCode(1, verifyWithEmptyCache("invented"), "has version 3.0, not 2.0");
  }

  private CliTestRunner.Result verifyWithEmptyCache(String name) {
    return fixture.buildFixture.runWithCache(
        name, "verify", fixture.projectDir.resolve("wheels").toString());
  }

  @Test
  void rejectsLockedVersionThatDiffersFromSdistVersion() throws Exception {
    new SdistBuilder("demo", "1.0").writeProject(tempDir.resolve("source"));
    fixture.runShell("tar czf demo-1.0.tar.gz --exclude PKG-INFO -C .. source");
    Path archive = fixture.projectDir.resolve("demo-1.0.tar.gz");
    fixture.write(
        "requirements.txt",
        "demo @ "
            + archive.toUri()
            + " --hash=sha256:"
            + LockAndBuildCommandFixture.sha256(archive));
    assertExitCode(0, fixture.sync());
    fixture.write(
        LOCK_FILE,
        fixture
            .read(LOCK_FILE)
            .replace("\nversion = \"1.0", "\nversion = \"2.0")
            .replace("name = \"demo-1.0", "name = \"demo-2.0"));
    assertThat(fixture.sync().err()).contains("its sdist contains demo 1.0");
  }
}
