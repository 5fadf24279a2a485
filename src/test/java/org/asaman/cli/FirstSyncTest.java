package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.SyncedProjectFixture.formatPinnedRequirement;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the first run of `asaman sync` in a project, including the hints for packages that fail to
/// build.
final class FirstSyncTest {
  @TempDir Path tempDir;
  private LockAndBuildCommandFixture fixture;

  @BeforeEach
  void createProject() {
    fixture = new LockAndBuildCommandFixture(tempDir);
    fixture.writeFile("app/asaman.toml", "[sync.\"requirements.txt\"]\nhermetic = false\n");
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private void writeRequirements(String... requirementLines) {
    fixture.writeFile("app/requirements.txt", String.join("", requirementLines));
  }

  /// Publishes an sdist and a wheel, and returns the requirement line with both hashes.
  ///
  /// @param backendCode Python code that the sdist's build backend runs before building Publishes a
  ///   wheel, and an sdist that has the wheel's module.
  private String publishRelease(String name, String backendCode) {
    String module = "# " + name + "-1.0-py3-none-any.whl\n";
    SdistBuilder sdist =
        new SdistBuilder(name, "1.0")
            .file(name + ".py", module)
            .file("module.py", module)
            .appendToBackend(backendCode);
    return formatPinnedRequirement(
        name, fixture.publishSdist(sdist, name, "1.0"), fixture.publishWheel(name, "1.0"));
  }

  private Path publishSdist(String name, String backendCode) {
    return fixture.publishSdist(
        new SdistBuilder(name, "1.0").appendToBackend(backendCode), name, "1.0");
  }

  private CliTestRunner.Result sync(String... options) {
    return fixture.run(
        Stream.concat(
                Stream.of("sync", tempDir.resolve("app").toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private String readProjectFile(String name) throws IOException {
    return Files.readString(tempDir.resolve("app").resolve(name));
  }

  @Test
  void writesSameLockFileAsLockCommand() throws IOException {
    fixture.publishWheel("tool", "1.0");
    writeRequirements(
        formatPinnedRequirement("demo", fixture.publishSdist("demo", "1.0", "tool")),
        formatPinnedRequirement("other", fixture.publishSdist("other", "1.0")));

    String output =
        assertExitCode(0, sync("-v"), "2 packages: 2 to build\n", "commit these files: ");

    assertThat(output.lines().filter("build  demo 1.0"::equals)).hasSize(1);
    String lock = readProjectFile("requirements.build.toml");
    Files.delete(tempDir.resolve("app/requirements.build.toml"));
    assertExitCode(
        0,
        fixture.runWithCache("empty", "lock", tempDir.resolve("app/requirements.txt").toString()));
    assertThat(readProjectFile("requirements.build.toml")).isEqualTo(lock);
    assertThat(assertExitCode(0, sync("--locked"), "2 kept")).doesNotContain("commit", "building");
  }

  @Test
  void namesTheFilesToCommitAfterAnUpdate() throws Exception {
    finishFirstSync();
    writeRequirements(publishRelease("second", ""));

    assertExitCode(
        0,
        sync(),
        "commit these files: ",
        "`git add` them: " + tempDir.resolve("app/wheels/second-1.0"),
        "deleted: " + tempDir.resolve("app/wheels/first-1.0"));
    assertThat(assertExitCode(0, sync("-v"))).doesNotContain("commit");
  }

  @Test
  void savesADateThatOverridesTheSetting() throws IOException {
    writeRequirements(publishRelease("demo", ""));
    fixture.writeFile(
        "app/asaman.toml", "exclude-newer = '2024-06-01'\n" + readProjectFile("asaman.toml"));

    assertExitCode(0, sync("--exclude-newer", "2025-01-01"));
    assertThat(readProjectFile("asaman.toml")).contains("2025-01-01").doesNotContain("2024");
  }

  @Test
  void warnsOfADateThatOverridesUvsSetting() {
    writeRequirements(publishRelease("demo", ""));
    fixture.writeFile("app/uv.toml", "exclude-newer = '2024-06-01'\n");

    assertExitCode(
        0,
        sync("--dry-run", "--exclude-newer", "2025-01-01"),
        "`asaman verify wheels` rejects",
        "exclude-newer = \"2025-01-01\"");
  }

  @Test
  void dryRunRefusesWhatTheSyncRefuses() {
    writeRequirements(formatPinnedRequirement("closed", fixture.publishWheel("closed", "1.0")));
    assertExitCode(
        1, sync("--dry-run"), "error: cannot build closed 1.0", " --only-binary closed\n");

    fixture.writeFile("app/asaman.toml", "");
    assertExitCode(2, sync("--dry-run", "--python", "3.8"), "need Python 3.10 or newer");
    assertExitCode(
        2,
        sync("--dry-run", "--python", "3.13", "--sandbox", "none"),
        "cannot be used in a hermetic");
    assertExitCode(
        2, sync("--dry-run", "--python", "3.13", "--toolchain", "clang=19"), "use GCC, not clang");
  }

  /// Finishes a first sync, after which failed builds are fixed only with `--fix`.
  private void finishFirstSync() {
    writeRequirements(publishRelease("first", ""));
    assertExitCode(0, sync());
  }

  @Test
  void fixesBuildsUnaskedOnlyUntilASyncHasFinished() throws IOException {
    fixture.publishWheel("six", "1.0");
    String needy = publishRelease("needy", "import six");
    String broken = publishRelease("broken", "assert False");
    writeRequirements(needy, broken);

    assertThat(
            assertExitCode(
                1,
                sync(),
                "[packages.needy]",
                "extra-build-requires = [\"six\"]",
                " --only-binary broken\n"))
        .doesNotContain("--fix");
    assertThat(readProjectFile("asaman.toml"))
        .contains("[packages.needy]")
        .doesNotContain("only-binary");

    writeRequirements(needy, broken, publishRelease("second", "import six"));
    assertExitCode(0, sync("--only-binary", "broken"), "[packages.second]");

    writeRequirements(needy, broken, publishRelease("third", "import six"));
    assertExitCode(1, sync(), "the build needs six", " --fix\n");
    assertThat(readProjectFile("asaman.toml")).doesNotContain("third");
  }

  @Test
  void rejectsBuildPythonWithoutAHermeticLock() {
    writeRequirements(publishRelease("demo", ""));
    fixture.writeFile(
        "app/asaman.toml",
        "[sync.\"requirements.txt\"]\nhermetic = false\n[packages.demo]\nbuild-python = '3.99'\n");
    assertExitCode(1, sync(), "`build-python` asks for Python 3.99", "--hermetic");
  }

  @Test
  void reportsAllBuildFailuresTogether() throws IOException {
    finishFirstSync();
    fixture.publishWheel("django", "1.0");
    writeRequirements(
        publishRelease("good", ""),
        publishRelease("broken", "assert False, 'no good'"),
        publishRelease("needy", "import django"),
        formatPinnedRequirement("django", fixture.publishWheel("django", "1.0")),
        formatPinnedRequirement("lonely", publishSdist("lonely", "assert False")));

    CliTestRunner.Result failedSync = sync("--only-binary", "django");

    assertExitCode(1, failedSync);
    assertThat(failedSync.err())
        .containsSubsequence(
            "error: cannot build broken 1.0\n",
            "AssertionError: no good\n",
            "lonely 1.0 has no compatible published wheel",
            "error: cannot build needy 1.0\n",
            "the build needs django",
            "error: 3 packages failed: broken 1.0, lonely 1.0, needy 1.0\nhint: ")
        .containsOnlyOnce("AssertionError: no good")
        .doesNotContain("pass `--only-binary broken`", "extra-build-requires")
        .endsWith(" --fix --only-binary broken\n");
    assertThat(readProjectFile("asaman.toml")).contains("only-binary = [\"django\"]");
    assertThat(tempDir.resolve("app/wheels")).isDirectoryNotContaining("glob:**/good-*");

    writeRequirements(readProjectFile("requirements.txt").replaceFirst("lonely.*\n", ""));
    String output =
        assertExitCode(
            0, sync("--fix", "--only-binary", "broken"), "1 built, 1 cached, 2 downloaded");
    assertThat(output.lines())
        .filteredOn(line -> line.matches("\\W*(\\w+ +)?good(==|  ).*"))
        .hasSize(1);
    assertThat(readProjectFile("asaman.toml"))
        .endsWith(
            """
            [packages.needy]
            # The build needs django, which the package does not declare.
            extra-build-requires = [{ requirement = "django", match-runtime = true }]
            """);
    assertExitCode(0, sync("--locked"), "4 kept");
  }

  @Test
  void printsOneErrorForPackageWithoutSdist() {
    writeRequirements(formatPinnedRequirement("closed", fixture.publishWheel("closed", "1.0")));
    assertThat(assertExitCode(1, sync(), "error: cannot build closed 1.0\n  cause: "))
        .containsOnlyOnce("closed 1.0")
        .containsOnlyOnce("error:")
        .containsOnlyOnce("hint: to use the published wheel instead, run:\n  asaman sync ")
        .endsWith(" --only-binary closed\n")
        .doesNotContain("building", "failed");
  }

  @Test
  void doesNotAnnounceBuildWhenWheelIsCached() throws IOException {
    writeRequirements(publishRelease("demo", ""));
    assertThat(assertExitCode(0, sync(), ": 1 built\n"))
        .containsOnlyOnce("1 package: 1 to build\n");
    RecursiveDeleter.delete(tempDir.resolve("app/wheels"));
    assertThat(assertExitCode(0, sync(), "1 package: 1 cached\n")).doesNotContain("building");
    assertExitCode(0, sync("--upgrade"), "1 package: 1 to check for new build dependencies\n");
  }

  @Test
  void reusesBuiltWheelsWhenFailedSyncIsRetried() {
    // The first backend fails before the build lock is written, and the second one after that.
    String workingRequirement = publishRelease("good", "");
    writeRequirements(workingRequirement, publishRelease("early", "assert False"));
    assertExitCode(1, sync(), "2 packages: 2 to build\n");
    writeRequirements(
        workingRequirement,
        publishRelease("late", "def build_wheel(*args, **options): assert False"));
    assertExitCode(1, sync(), "2 packages: 1 cached, 1 to build\n");
    assertExitCode(
        0,
        sync("--only-binary", "late"),
        "2 packages: 1 cached, 1 to download\n",
        "1 cached, 1 downloaded");
  }

  @Test
  void announcesRebuildWhenPackageSettingsChange() throws IOException {
    writeRequirements(publishRelease("demo", ""), publishRelease("other", ""));
    assertExitCode(0, sync());
    fixture.writeFile(
        "app/asaman.toml",
        readProjectFile("asaman.toml") + "[packages.demo]\nenvironment = { A = 'b' }\n");
    assertExitCode(0, sync(), "2 packages: 1 unchanged, 1 to build\n", "1 built");
  }

  @Test
  void announcesRebuildWhenCachedWheelIsDeleted() throws IOException {
    writeRequirements(publishRelease("demo", ""));
    assertExitCode(0, sync());
    RecursiveDeleter.delete(tempDir.resolve("app/wheels"));
    RecursiveDeleter.delete(tempDir.resolve("store/cas"));
    assertExitCode(0, sync(), "1 package: 1 to build\n", "1 built");
  }

  @Test
  void removesAllWheelsForAnEmptyRequirementsFileOnlyOnRequest() throws IOException {
    writeRequirements(publishRelease("demo", ""));
    assertExitCode(0, sync());
    writeRequirements("\n");
    assertExitCode(2, sync(), "the file lists no package", "--allow-empty-requirements");
    assertThat(tempDir.resolve("app/wheels/demo-1.0-py3-none-any.whl")).exists();

    assertExitCode(0, sync("--allow-empty-requirements"));
    assertThat(readProjectFile("verified-requirements.txt")).doesNotContain("demo");
    assertExitCode(0, sync("--locked"));
  }

  @Test
  void suggestsRightCommandForUpdatingStaleLockFile() {
    fixture.writeRequirements(fixture.publishSdist("demo", "1.0"));
    assertExitCode(0, fixture.lock());
    fixture.writeRequirements(fixture.publishSdist("other", "1.0"));
    assertThat(fixture.build("--locked").err())
        .contains("asaman lock")
        .doesNotContain("asaman sync");

    writeRequirements(publishRelease("first", ""));
    assertExitCode(0, sync());
    writeRequirements(publishRelease("second", ""));
    assertThat(
            fixture
                .run("build", "--locked", tempDir.resolve("app/requirements.txt").toString())
                .err())
        .contains("asaman sync")
        .doesNotContain("asaman lock");
  }

  @Test
  void doesNotMentionBackupWhenDeletedWheelCanBeRebuilt() {
    writeRequirements(publishRelease("demo", ""));
    assertExitCode(0, sync());
    writeRequirements(publishRelease("other", ""));
    assertThat(assertExitCode(0, sync(), " - demo==1.0")).doesNotContain("saved a copy");
  }

  @Test
  void announcesChangesToSettingsFileBeforeBuilding() {
    writeRequirements(publishRelease("broken", "def build_wheel(*args, **options): assert False"));
    CliTestRunner.Result result = sync("-v");
    assertThat(assertExitCode(1, result)).containsOnlyOnce("wrote to ");
    assertThat(result.err())
        .containsSubsequence("wrote to ", "python = [", "\nbuild  broken", "error: ");
  }

  @Test
  void doesNotSaveAutomaticFixWhenBuildStillFails() throws IOException {
    fixture.publishWheel("six", "1.0");
    fixture.publishWheel("toml", "1.0");
    fixture.publishWheel("marker", "1.0");
    writeRequirements(
        publishRelease("greedy", "import six, marker"),
        publishRelease("twice", "import six, toml"));

    CliTestRunner.Result fixResult = sync("--fix");

    assertExitCode(
        1,
        fixResult,
        "greedy 1.0: the adjusted build settings did not help",
        "error: cannot build greedy");
    assertThat(fixResult.err().lines().toList().getLast())
        .endsWith(" --only-binary greedy")
        .doesNotContain("--fix");
    assertThat(readProjectFile("asaman.toml"))
        .contains("[\"six\", \"toml\"]")
        .doesNotContain("greedy", "marker", "only-binary");
    assertThat(tempDir.resolve("app/requirements.build.toml"))
        .as("greedy fails when it is asked")
        .doesNotExist();
  }

  @Test
  void addsMissingBuildDependencyRegardlessOfReleaseDate() {
    fixture.publishWheel("six-1.0-py3-none-any.whl", "six", "1.0", "2025-01-01T00:00:00Z");
    writeRequirements(publishRelease("needy", "import six"));

    assertExitCode(0, sync("--fix"), "1 built");
  }

  @Test
  void addsMissingTransitiveBuildDependency() throws IOException {
    fixture.publishSdist("six", "1.0");
    publishSdist("toml", "import six");
    writeRequirements(formatPinnedRequirement("demo", fixture.publishSdist("demo", "1.0", "toml")));
    fixture.writeFile(
        "app/asaman.toml",
        "build-deps = 'source'\nexclude-newer = '2025-01-01'\n" + readProjectFile("asaman.toml"));

    assertExitCode(0, sync(), "the build needs six", "1 built");

    assertThat(readProjectFile("asaman.toml")).contains("[packages.toml]");
    assertExitCode(0, sync("--locked"), "1 kept");
  }

  @Test
  void rebuildsWheelOnceDuringVerification() {
    writeRequirements(publishRelease("demo", ""));
    assertExitCode(0, sync());
    String[] verifyArguments = {"verify", tempDir.resolve("app/wheels").toString(), "-v"};

    assertThat(assertExitCode(0, fixture.run(verifyArguments))).contains("rebuild  demo 1.0");
    assertThat(assertExitCode(0, fixture.runWithCache("empty", verifyArguments)))
        .containsOnlyOnce("\nbuild  demo 1.0");
  }

  @Test
  void detectsNondeterministicBuildDuringVerification() {
    writeRequirements(
        formatPinnedRequirement(
            "demo",
            fixture.publishSdist(
                new SdistBuilder("demo", "1.0")
                    .appendToBackend(
                        "import os; open('module.py', 'w').write('#' + os.urandom(8).hex())"),
                "demo",
                "1.0")));
    assertExitCode(0, sync());

    assertExitCode(
        1, fixture.run("verify", tempDir.resolve("app/wheels").toString()), "randomness");
  }

  @Test
  void suggestsPublishedWheelWhenBuiltOneNeedsNewerGlibc() {
    String tag =
        "py3-none-manylinux_2_99_" + System.getProperty("os.arch").replace("amd64", "x86_64");
    SdistBuilder demoSdist = new SdistBuilder("demo", "1.0");
    demoSdist.file(
        "backend/own.py", demoSdist.files().get("backend/own.py").replace("py3-none-any", tag));
    writeRequirements(
        formatPinnedRequirement(
            "demo",
            fixture.publishSdist(demoSdist, "demo", "1.0"),
            fixture.publishWheel("demo", "1.0")));

    assertExitCode(
        1,
        fixture.run("sync", tempDir.resolve("app").toString()),
        "cannot install demo-1.0-" + tag,
        "--only-binary demo");
  }

  @Test
  void suggestsPublishedWheelWhenSdistIsInvalid() {
    fixture.publishWheel("maturin", "1.0");
    SdistBuilder invalidCargoLockSdist =
        new SdistBuilder("broken", "1.0").file("Cargo.toml", "").file("Cargo.lock", "[");
    SdistBuilder oversizedCargoLockSdist =
        new SdistBuilder("large", "1.0")
            .file("Cargo.toml", "")
            .file("Cargo.lock", "#".repeat(1 << 21));
    SdistBuilder pathTraversalSdist =
        new SdistBuilder("outside", "1.0").file("../../module.py", "");
    writeRequirements(
        formatPinnedRequirement(
            "broken",
            fixture.publishSdist(invalidCargoLockSdist, "broken", "1.0", "maturin"),
            fixture.publishWheel("broken", "1.0")),
        formatPinnedRequirement(
            "large",
            fixture.publishSdist(oversizedCargoLockSdist, "large", "1.0", "maturin"),
            fixture.publishWheel("large", "1.0")),
        formatPinnedRequirement(
            "outside",
            fixture.publishSdist(pathTraversalSdist, "outside", "1.0"),
            fixture.publishWheel("outside", "1.0")));

    assertExitCode(
        1, sync(), "Cargo.lock:1", "larger than 1 MiB", "--only-binary broken,large,outside");
    assertExitCode(
        1,
        sync("--only-binary", "broken,large,outside"),
        "stopped the sync because of 3 packages",
        "--accept",
        "to let it pass unverified");
  }

  @Test
  void doesNotSuggestPublishedWheelAfterHashMismatch() {
    Path wheel = fixture.publishWheel("demo", "1.0");
    Path sdist = fixture.publishSdist("demo", "1.0");
    writeRequirements(formatPinnedRequirement("demo", sdist, wheel));
    fixture.index.injectFaults(
        "/files/" + sdist.getFileName(),
        new FakeIndex.Fault.WrongContent(
            new byte[LockAndBuildCommandFixture.readBytes(sdist).length]));

    assertThat(assertExitCode(1, sync(), "hash mismatch"))
        .doesNotContain("only-binary", "asaman sync");
  }

  @Test
  void doesNotRepeatWarningsOnSecondSync() throws Exception {
    writeRequirements(publishRelease("demo", ""));
    fixture.writeFile("app/.gitignore", "dist\n*.whl\n");
    assertThat(
            new ProcessBuilder("git", "init", "-q", tempDir.resolve("app").toString())
                .start()
                .waitFor())
        .isZero();

    assertExitCode(0, sync("--only-binary", "demo"), "git ignores ", ".gitignore:2");

    org.apache.commons.io.file.PathUtils.deleteDirectory(tempDir.resolve("app/wheels"));
    assertThat(assertExitCode(0, sync(), "1 downloaded")).doesNotContain("warning");
  }

  @Test
  void warnsBeforeBuildingPackageThatCompilesSlowly() {
    Path wheel =
        fixture.publishWheel(
            "grpcio-1.0-py3-none-"
                + "manylinux2014_"
                + System.getProperty("os.arch").replace("amd64", "x86_64")
                + ".whl",
            "grpcio",
            "1.0",
            LockAndBuildCommandFixture.SDIST_UPLOAD_TIME);
    writeRequirements(
        formatPinnedRequirement("grpcio", fixture.publishSdist("grpcio", "1.0"), wheel));

    assertThat(sync().err())
        .startsWith("1 package: 1 to build (1 with compiled code)\n")
        .contains("note: compiling grpcio may take about")
        .contains(" --only-binary grpcio\n");
  }

  @Test
  void restoresDeletedBuildSettingsWithFixOption() throws IOException {
    fixture.publishWheel("six", "1.0");
    writeRequirements(publishRelease("needy", "import six"));
    assertExitCode(0, sync("--fix"));
    String settings = readProjectFile("asaman.toml");
    fixture.writeFile("app/asaman.toml", settings.replaceFirst("(?s)\n\\[packages.*", ""));

    assertExitCode(0, sync("--fix"), "1 kept");

    assertThat(readProjectFile("asaman.toml")).isEqualTo(settings);
  }

  @Test
  void doesNotAutoFixFailingBuildDependency() throws IOException {
    fixture.publishWheel("six", "1.0");
    Path tool = new SdistBuilder("marker", "1.0").appendToBackend("import six").write(tempDir);
    fixture.index.add(
        "marker",
        tool.getFileName().toString(),
        LockAndBuildCommandFixture.readBytes(tool),
        Map.of("upload-time", "2024-01-01T00:00:00Z"));
    writeRequirements(
        formatPinnedRequirement("demo", fixture.publishSdist("demo", "1.0", "marker")));

    assertExitCode(1, sync("--fix"), "the build needs six");

    assertThat(readProjectFile("asaman.toml")).doesNotContain("marker");
  }

  @Test
  void rejectsOnlyBinaryOptionForPackageWithoutWheel() throws IOException {
    writeRequirements(formatPinnedRequirement("demo", fixture.publishSdist("demo", "1.0")));

    assertExitCode(1, sync("--only-binary", "demo"), "remove demo from `--only-binary`");

    assertThat(readProjectFile("asaman.toml")).doesNotContain("demo");
  }
}
