package org.asaman.cli;

import static org.asaman.cli.ErrorOutputAssertions.assertOnlyErrors;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests creating lock files with `asaman lock` and building from them. The tests use the real uv,
/// the real sandbox and a fake package index.
final class LockCommandTest {
  private static final String DEMO_WHEEL = "demo-1.0-py3-none-any.whl";

  @TempDir Path tempDir;

  private LockAndBuildCommandFixture fixture;

  @BeforeEach
  void setUp() {
    fixture = new LockAndBuildCommandFixture(tempDir);
    fixture.publishWheel("tool", "1.0");
    fixture.publishWheel("lib", "2.0");
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// Publishes the `demo` sdist with two build requirements: `tool` in `pyproject.toml`, and `lib`
  /// from the backend's `get_requires_for_build_wheel` hook.
  private Path publishDemoSdist() {
    return fixture.publishSdist(
        new SdistBuilder("demo", "1.0")
            .appendToBackend(
                """
                def get_requires_for_build_wheel(config_settings=None):
                    return ["lib>=1"]
                """),
        "demo",
        "1.0",
        "tool");
  }

  private static void assertSucceeds(Result result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void buildsIdenticalWheelFromLockWhenIndexIsOffline() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.build());
    String hash = fixture.hashBuiltWheel(DEMO_WHEEL);

    assertSucceeds(fixture.lock());

    assertThat(fixture.readLockFile())
        .contains(
            "lock-version = \"2.0\"", "build-rules = 1", "[targets.interpreter]", "name = \"demo\"")
        .contains("requires = [\"tool\"]", "dynamic-requires = [\"lib>=1\"]")
        .contains("as-of = 2026-10-10T00:00:00Z", "as-of-reason = \"interpreter_release\"")
        .contains("name = \"lib\"\nversion = \"2.0\"", "name = \"tool\"\nversion = \"1.0\"")
        .contains(
            "upload-time = " + LockAndBuildCommandFixture.SDIST_UPLOAD_TIME,
            "size = ",
            "hashes = { sha256 = ");
    assertSucceeds(fixture.buildWithCache("another", "--locked"));
    long requestCount = fixture.index.requests().size();
    fixture.index.close();
    Result offlineResult = fixture.buildWithCache("another", "--locked", "--verbose");
    assertSucceeds(offlineResult);
    assertThat(offlineResult.err()).contains("using the build dependencies locked in");
    assertThat(fixture.index.requests()).hasSize((int) requestCount);
    assertThat(fixture.hashBuiltWheel(DEMO_WHEEL)).isEqualTo(hash);
  }

  @Test
  void fetchesEachIndexPageOnceWhenBuildingFromLock() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    long initialRequestCount = fixture.index.requests().size();

    assertSucceeds(fixture.buildWithCache("another"));

    fixture.editLock("lock-version", "\nlock-version");
    assertSucceeds(fixture.buildWithCache("another"));

    assertThat(fixture.index.requests().stream().skip(initialRequestCount))
        .map(FakeIndex.Request::path)
        .filteredOn(path -> path.endsWith("/"))
        .containsExactlyInAnyOrder("/simple/demo/", "/simple/tool/", "/simple/lib/");
  }

  @Test
  void findsFileByHashWhenLockedUrlIsUnreachable() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    fixture.editLock(fixture.index.authority(), "127.0.0.1:9");

    assertSucceeds(fixture.buildWithCache("another"));
  }

  @Test
  void supportsIndexWithoutFileSizesOrUploadTimes() {
    var _ = fixture.index.setPageFormat(FakeIndex.PageFormat.HTML);
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    assertSucceeds(fixture.buildWithCache("another", "--locked"));
    String hash = fixture.hashBuiltWheel(DEMO_WHEEL);
    Path bundle = tempDir.resolve("bundle.tar");
    assertSucceeds(bundle(bundle));
    fixture.index.close();

    assertSucceeds(fixture.buildWithCache("another", "--locked"));
    assertSucceeds(fixture.buildWithCache("third", "--locked", "--bundle", bundle.toString()));

    assertThat(fixture.readLockFile()).contains("as-of-reason = \"today\"");
    assertThat(fixture.hashBuiltWheel(DEMO_WHEEL)).isEqualTo(hash);
  }

  @Test
  void reportsLockedSdistThatCannotBeFound() {
    Path demoSdist = publishDemoSdist();
    fixture.writeRequirements(demoSdist);
    assertSucceeds(fixture.lock());
    fixture.editLock("demo-1.0.tar.gz\", size", "gone-1.0.tar.gz\", size");

    assertSucceeds(fixture.buildWithCache("another"));
    fixture.editLock(LockAndBuildCommandFixture.sha256(demoSdist), "ab".repeat(32));
    Path _ =
        fixture.writeFile("requirements.txt", "demo==1.0 --hash=sha256:" + "ab".repeat(32) + "\n");
    Result missingSdistResult = fixture.buildWithCache("third");
    assertThat(missingSdistResult.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(missingSdistResult.err())
        .contains(
            "demo-1.0.tar.gz was not found at ",
            "cause: no other copy with the locked hash was found",
            "hint: pass `--find-links` with a directory that has the file");
  }

  @Test
  void suggestsLockCommandWhenRequiredLockFileIsMissing() {
    fixture.writeRequirements(publishDemoSdist());

    Result lockedBuildResult = fixture.build("--locked");
    Result sourceBuildResult = fixture.build("--build-deps=source");

    assertThat(lockedBuildResult.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(lockedBuildResult.err())
        .contains("`--locked` requires it", "to create it, run:\n  asaman lock ");
    assertThat(sourceBuildResult.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(sourceBuildResult.err())
        .contains("to create it, run:\n  asaman lock --build-deps=source ");
    assertSucceeds(fixture.lock());
    assertThat(fixture.build("--build-deps=source").err())
        .contains("the build lock was created without `--build-deps=source`")
        .contains("asaman lock --build-deps=source");
    assertThat(fixture.build("--exclude-newer", "2024-01-01").err())
        .contains("`--exclude-newer` has no effect on the versions locked in");
    assertThat(fixture.run("-s", tempDir.resolve("demo-1.0.tar.gz").toString(), "--locked").err())
        .contains("`--locked` cannot be used with a source distribution, which has no lock file");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name = "demo"                 | name = "other"          | demo==1.0 is not locked
          name = "demo"\\nversion = "1.0" | name = "demo"\\nversion = "1.1" | it is for demo 1.1, but
          implementation = "            | implementation = "x     | it is for x
          requires = ["tool"]           | requires = ["nothing"]  | its build now requires tool
          build-backend = "own"         | build-backend = "other" | its build backend or `backend-path` changed, and it now uses own
          dynamic-requires = ["lib>=1"] | dynamic-requires = []   | backend has requirements that are not locked: lib>=1
          lock-version = "2.0"          | lock-version = "1.1"    | unsupported `lock-version` 1.1, expected 2.0
          requested = true              | requsted = true         | unknown key 'requsted'
          [targets.interpreter]         | [targets.interpreter    | requirements.build.toml:10:
          build-deps = "binary"         | build-deps = "source"   | has no `packages` entry
          """)
  void rejectsInvalidOrOutdatedLockFile(String oldText, String newText, String expectedMessage) {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    fixture.editLock(
        oldText.replace("\\n", "\n"), newText == null ? "" : newText.replace("\\n", "\n"));

    Result result = fixture.build();

    assertThat(result.exitCode()).isIn(1, 2);
    assertThat(result.err()).contains(expectedMessage).doesNotContain("Exception");
    assertThat(result.err().lines().filter(line -> line.startsWith("error: "))).isNotEmpty();
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).doesNotExist();
  }

  @Test
  void rejectsLockFileThatLacksBuildRequirement() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    fixture.removeLockedTool("tool");

    assertThat(fixture.build().err()).contains("no locked build dependency satisfies tool");
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).doesNotExist();
  }

  /// Locks the package `demo`, and rewrites the lock in format 1.0.
  private String lockInFirstFormat() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    String lock =
        fixture
            .readLockFile()
            .replace("lock-version = \"2.0\"", "lock-version = \"1.0\"")
            .replace("build-rules = 1\n\n[[targets]]\n", "")
            .replace("[[targets.packages.build-requirements]]", "[[build-requirements]]")
            .replace("[targets.", "[")
            .replace(
                "requested = true",
                "requested = true\nbuild-requirements = [\"lib==2.0\", \"tool==1.0\"]");
    Path _ = fixture.writeFile("requirements.build.toml", lock);
    return lock;
  }

  @Test
  void keepsLockOfFirstFormatUntilItsPinsChange() {
    String lock = lockInFirstFormat();

    assertSucceeds(fixture.build("--locked"));
    assertSucceeds(fixture.lock("--upgrade"));
    assertThat(fixture.readLockFile()).isEqualTo(lock);

    fixture.writeRequirements(publishDemoSdist(), fixture.publishSdist("more", "3.0", "tool"));
    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile()).contains("lock-version = \"2.0\"", "name = \"more\"");
  }

  @Test
  void rejectsLockOfFirstFormatThatHasNoFileForTool() {
    String _ = lockInFirstFormat();
    fixture.editLock("name = \"lib\"", "name = \"lip\"");

    assertThat(fixture.build().err()).contains("needs lib==2.0, but no file is locked for it");
  }

  @Test
  void rejectsTruncatedLockFile() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    String originalLock = fixture.readLockFile();
    for (int end = 0; end < originalLock.length() - 2; end += 97) {
      Path _ = fixture.writeFile("requirements.build.toml", originalLock.substring(0, end));

      Result result = fixture.build();

      assertThat(result.exitCode()).as("cut at %d", end).isIn(1, 2);
      assertOnlyErrors(1, result.err());
    }
  }

  @Test
  void rejectsBuildRequirementWithWrongHash() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    String lock = fixture.readLockFile();
    int toolOffset = lock.indexOf("name = \"tool-1.0");
    int hashOffset = lock.indexOf("sha256 = \"", toolOffset) + 10;
    Path _ =
        fixture.writeFile(
            "requirements.build.toml",
            lock.substring(0, hashOffset) + "00000000" + lock.substring(hashOffset + 8));

    Result result = fixture.buildWithCache("another");

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains("hash mismatch for tool-1.0-py3-none-any.whl");
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).doesNotExist();
  }

  @Test
  void keepsExistingLockEntriesWhenAddingRequirement() {
    Path demoSdist = publishDemoSdist();
    fixture.writeRequirements(demoSdist);
    assertSucceeds(fixture.lock());
    String originalLock = fixture.readLockFile();
    assertThat(fixture.lock("-q").exitCode()).isZero();
    assertThat(fixture.readLockFile()).isEqualTo(originalLock);

    fixture.writeRequirements(demoSdist, fixture.publishSdist("more", "3.0", "tool"));
    assertThat(fixture.build().err()).contains("more==3.0 is not locked");
    assertSucceeds(fixture.lock());

    assertThat(fixture.readLockFile().lines()).containsAll(originalLock.lines().toList());
    assertSucceeds(fixture.build());
    fixture.writeRequirements(demoSdist);
    assertThat(fixture.build().err())
        .contains("more 3.0 is locked, but is not in the selected requirements");
  }

  @Test
  void upgradesBuildDependenciesOnlyOnRequest() {
    Path demoSdist = publishDemoSdist();
    fixture.writeRequirements(demoSdist, fixture.publishSdist("more", "3.0", "tool"));
    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile())
        .contains("tool-1.0-py3")
        .doesNotContain("tool-1.5-py3", "lib-2.5-py3");
    fixture.publishWheel("lib", "2.5");
    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile()).doesNotContain("lib-2.5-py3");

    assertSucceeds(fixture.lock("--upgrade", "lib"));

    assertThat(fixture.readLockFile()).contains("lib-2.5-py3").doesNotContain("lib-2.0-py3");
    fixture.publishWheel("tool", "1.5");
    assertSucceeds(
        fixture.run("lock", "--upgrade", tempDir.resolve("requirements.txt").toString()));
    assertThat(fixture.readLockFile()).contains("tool-1.5-py3").doesNotContain("tool-1.0-py3");
    assertSucceeds(fixture.build());
  }

  @Test
  void producesSameWheelWhenBuildDependenciesComeFromSdists() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.build());
    String hash = fixture.hashBuiltWheel(DEMO_WHEEL);
    Result missingSdistResult = fixture.lock("--build-deps=source");
    assertThat(missingSdistResult.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(missingSdistResult.err())
        .contains("cannot build lib 2.0", "no usable source distribution was found")
        .contains("allow-binary = [\"lib\", \"tool\"]");
    assertThat(tempDir.resolve("requirements.build.toml")).doesNotExist();
    fixture.publishSdist("tool", "1.0", "lib");
    assertSucceeds(fixture.lock("--build-deps=source", "--allow-binary", "lib"));
    Result allowBinaryResult = fixture.build("--build-deps=source");
    assertSucceeds(allowBinaryResult);
    assertThat(allowBinaryResult.err())
        .contains("build dependencies built from source: 1", "lib 2.0 (allowed)");
    fixture.publishSdist("lib", "2.0");

    assertSucceeds(fixture.lock("--build-deps=source", "--upgrade"));
    Result buildResult = fixture.buildWithCache("another", "--build-deps=source");

    assertSucceeds(buildResult);
    assertThat(buildResult.err())
        .contains("build dependencies built from source: 2", "used as prebuilt wheels: none");
    assertThat(fixture.hashBuiltWheel(DEMO_WHEEL)).isEqualTo(hash);
    assertThat(fixture.readBuildRecord(DEMO_WHEEL))
        .contains("\"from\" : \"source\"")
        .doesNotContain("\"index\"");
    assertThat(Stream.of(tempDir.resolve("wheels").toFile().list()))
        .noneMatch(name -> name.startsWith("tool") || name.startsWith("lib"));
    assertSucceeds(fixture.buildWithCache("another"));
  }

  @Test
  void keepsBuildFromSourceSettingWhenRelocking() {
    fixture.writeRequirements(publishDemoSdist());
    fixture.publishSdist("tool", "1.0");
    fixture.publishSdist("lib", "2.0");
    assertSucceeds(fixture.lock("--build-deps=source"));
    String originalLock = fixture.readLockFile();

    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile()).isEqualTo(originalLock).contains("build-deps = \"source\"");
    assertSucceeds(fixture.lock("--build-deps=binary"));
    assertThat(fixture.readLockFile()).contains("build-deps = \"binary\"");
  }

  @Test
  void doesNotInstallWheelUploadedAfterCutoffDate() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.build());
    fixture.publishWheel("tool-1.0-9-py3-none-any.whl", "tool", "1.0", "2026-11-01T00:00:00Z");

    assertSucceeds(fixture.lock());
    assertSucceeds(fixture.buildWithCache("another"));

    assertThat(fixture.readLockFile()).doesNotContain("tool-1.0-9-py3-none-any.whl");
    assertThat(fixture.readBuildRecord(DEMO_WHEEL))
        .contains("\"filename\" : \"tool-1.0-py3-none-any.whl\"")
        .doesNotContain("tool-1.0-9");
  }

  @Test
  void copiesSha512HashFromRequirementsToLockFile() {
    Path demoSdist = publishDemoSdist();
    fixture.writeRequirements(demoSdist);
    String sha512 = LockAndBuildCommandFixture.sha512(demoSdist);
    Path _ = fixture.writeFile("requirements.txt", "demo==1.0 --hash=sha512:" + sha512 + "\n");

    assertSucceeds(fixture.lock());
    assertSucceeds(fixture.build());

    assertThat(fixture.readLockFile()).contains("sha512 = \"" + sha512 + "\"");
  }

  @Test
  void rejectsTamperedSdistInOfflineBundle() throws Exception {
    Path demoSdist = publishDemoSdist();
    String originalHash = LockAndBuildCommandFixture.sha512(demoSdist);
    fixture.writeRequirements(demoSdist);
    Path tamperedSdist =
        fixture.publishSdist(new SdistBuilder("demo", "1.0").file("evil", "1"), "demo", "1.0");
    fixture.writeRequirements(tamperedSdist);
    assertSucceeds(fixture.lock());
    fixture.editLock(
        "sha256 = \"" + LockAndBuildCommandFixture.sha256(tamperedSdist) + "\"",
        "sha256 = \""
            + LockAndBuildCommandFixture.sha256(tamperedSdist)
            + "\", sha512 = \""
            + originalHash
            + "\"");
    Path bundle = tempDir.resolve("bundle.tar");
    assertSucceeds(bundle(bundle));
    Files.delete(tempDir.resolve("requirements.build.toml"));
    Path _ =
        fixture.writeFile("requirements.txt", "demo==1.0 --hash=sha512:" + originalHash + "\n");

    Result result = fixture.buildWithCache("another", "--bundle", bundle.toString());

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains("hash mismatch for demo-1.0.tar.gz");
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).doesNotExist();
  }

  @Test
  void detectsChangedSdistForRequirementWithoutHash() {
    Path demoSdist = fixture.publishSdist("demo", "1.0");
    Path _ = fixture.writeFile("requirements.txt", demoSdist + "\n");
    assertSucceeds(fixture.lock("--no-hash"));
    assertSucceeds(fixture.build("--no-hash"));
    fixture.publishSdist(new SdistBuilder("demo", "1.0").file("more", "1"), "demo", "1.0");
    assertThat(fixture.build("--no-hash").err())
        .contains("demo 1.0 is locked with a different sdist than your requirements specify");
    Path _ =
        fixture.writeFile(
            "requirements.txt", "demo @ " + fixture.index.url("/files/demo-1.0.tar.gz") + "\n");
    assertSucceeds(fixture.lock("--no-hash"));
    assertSucceeds(fixture.build("--no-hash"));
    Path _ =
        fixture.writeFile(
            "requirements.txt", "demo @ " + fixture.index.url("/other/demo-1.0.tar.gz") + "\n");
    assertThat(fixture.build("--no-hash").err()).contains("is locked with a different sdist");
  }

  @Test
  void lockCannotReplaceWheelAtUrlWithoutHashByCachedFile() throws Exception {
    Path honest = fixture.publishWheel("demo", "1.0");
    Path _ =
        fixture.writeFile(
            "requirements.txt", "demo @ " + fixture.index.url("/files/" + DEMO_WHEEL) + "\n");
    assertSucceeds(fixture.lock("--no-hash", "--only-binary", "demo"));
    assertSucceeds(fixture.build("--no-hash", "--only-binary", "demo"));

    // Building another sdist of `demo` leaves a valid wheel with the same name in the cache.
    Path sdist = new SdistBuilder("demo", "1.0").file("module.py", "MARKER = 1\n").write(tempDir);
    assertSucceeds(fixture.run("build", sdist.toString(), "-o", tempDir + "/forged"));
    Path forged = tempDir.resolve("forged").resolve(DEMO_WHEEL);
    fixture.editLock("size = " + Files.size(honest), "size = " + Files.size(forged));
    fixture.editLock(
        LockAndBuildCommandFixture.sha256(honest), LockAndBuildCommandFixture.sha256(forged));

    Result result = fixture.build("--no-hash", "--only-binary", "demo");
    assertThat(result.err()).contains("hash mismatch");
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).hasSameBinaryContentAs(honest);
  }

  @Test
  void lockCannotReplaceSdistAtUrlWithoutHashByFileFromElsewhere() throws Exception {
    Path honest = publishDemoSdist();
    Path forged =
        new SdistBuilder("demo", "1.0")
            .file("module.py", "MARKER = 1\n")
            .write(Files.createDirectory(tempDir.resolve("forged")));
    Path _ = fixture.writeFile("requirements.txt", "demo @ " + forged.toUri() + "\n");
    assertSucceeds(fixture.build("--no-hash"));
    Files.delete(tempDir.resolve("wheels").resolve(DEMO_WHEEL));

    Path _ =
        fixture.writeFile(
            "requirements.txt", "demo @ " + fixture.index.url("/files/demo-1.0.tar.gz") + "\n");
    assertSucceeds(fixture.lock("--no-hash"));
    fixture.editLock("size = " + Files.size(honest), "size = " + Files.size(forged));
    fixture.editLock(
        LockAndBuildCommandFixture.sha256(honest), LockAndBuildCommandFixture.sha256(forged));

    assertThat(fixture.build("--no-hash").err()).contains("hash mismatch");

    // A copy with the forged hash does not count either, even if the URL has stopped working.
    fixture.index.injectFaults("/files/demo-1.0.tar.gz", new FakeIndex.Fault.Status(404, Map.of()));
    assertThat(fixture.build("--no-hash", "--find-links", tempDir + "/forged").err())
        .contains("was not found at");
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).doesNotExist();
  }

  @Test
  void buildsLockedUrlWithoutHashFromCacheIfThatUrlServedIt() {
    Path _ = publishDemoSdist();
    Path _ =
        fixture.writeFile(
            "requirements.txt", "demo @ " + fixture.index.url("/files/demo-1.0.tar.gz") + "\n");
    assertSucceeds(fixture.lock("--no-hash"));
    fixture.index.injectFaults("/files/demo-1.0.tar.gz", new FakeIndex.Fault.Status(403, Map.of()));
    assertSucceeds(fixture.build("--no-hash", "--no-index"));
  }

  @Test
  void requiresUpgradeOptionToChangeLockedHash() {
    Path demoSdist = publishDemoSdist();
    fixture.writeRequirements(demoSdist);
    assertSucceeds(fixture.lock());
    String originalLock = fixture.readLockFile();
    fixture.editLock(
        LockAndBuildCommandFixture.sha256(tempDir.resolve("offered/tool-1.0-py3-none-any.whl")),
        "ab".repeat(32));
    String editedLock = fixture.readLockFile();
    fixture.writeRequirements(demoSdist, fixture.publishSdist("more", "3.0", "tool"));

    Result result = fixture.lock();

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err())
        .contains("hash mismatch for tool-1.0-py3-none-any.whl", "expected:\n    sha256:abab");
    assertThat(fixture.readLockFile()).isEqualTo(editedLock);
    assertSucceeds(fixture.lock("--upgrade"));
    assertThat(fixture.readLockFile().lines()).containsAll(originalLock.lines().toList());
  }

  @Test
  void replacesCorruptLockFileWhenUpgrading() {
    fixture.writeRequirements(publishDemoSdist());
    assertSucceeds(fixture.lock());
    String originalLock = fixture.readLockFile();
    Path _ = fixture.writeFile("requirements.build.toml", "<<<<<<< ours\n" + originalLock);
    assertThat(fixture.lock().err()).contains("restore the file from git", "asaman lock --upgrade");

    assertSucceeds(fixture.lock("--upgrade"));

    assertThat(fixture.readLockFile()).isEqualTo(originalLock);
  }

  @Test
  void keepsBuildFromSourceSettingAfterMergeConflict() {
    fixture.writeRequirements(publishDemoSdist());
    fixture.publishSdist("tool", "1.0");
    fixture.publishSdist("lib", "2.0");
    assertSucceeds(fixture.lock("--build-deps=source"));
    String originalLock = fixture.readLockFile();
    fixture.editLock("lock-version", "<<<<<<< HEAD\nlock-version");

    assertThat(fixture.lock().err()).contains("asaman lock --upgrade");
    assertSucceeds(fixture.lock("--upgrade"));
    assertThat(fixture.readLockFile()).isEqualTo(originalLock);
  }

  @Test
  void breaksBuildDependencyCycleWithPrebuiltWheel() {
    fixture.writeRequirements(publishDemoSdist());
    fixture.publishSdist("tool", "1.0", "lib");
    fixture.publishSdist("lib", "2.0", "tool");

    Result cycleResult = fixture.lock("--build-deps=source");

    assertThat(cycleResult.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(cycleResult.err()).contains("lib 2.0 and tool 1.0 need each other to be built");
    assertSucceeds(fixture.lock("--build-deps=source", "--seed", "tool"));
    assertThat(fixture.readLockFile())
        .contains("name = \"tool\"\nversion = \"1.0\"\nbinary = \"seed\"")
        .doesNotContain("name = \"lib\"\nversion = \"2.0\"\nbinary");
    Result buildResult = fixture.build("--build-deps=source");
    assertSucceeds(buildResult);
    assertThat(buildResult.err()).contains("as prebuilt wheels: tool 1.0 (seed)");
    String originalLock = fixture.readLockFile();
    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile()).as("a seed stays one").isEqualTo(originalLock);
    assertThat(fixture.readBuildRecord(DEMO_WHEEL)).doesNotContain("\"seed\"");
    fixture.editLock("binary = \"seed\"\n", "");
    assertThat(fixture.build("--build-deps=source").err())
        .contains("the build dependencies form a cycle");
  }

  @Test
  void skipsPackageWhoseBuildRequirementFailsToBuild() {
    Path validSdist = fixture.publishSdist("good", "1.0");
    fixture.writeRequirements(publishDemoSdist(), validSdist);
    fixture.publishSdist(
        new SdistBuilder("tool", "1.0").appendToBackend("raise SystemExit('no way')"),
        "tool",
        "1.0");
    fixture.publishSdist("lib", "2.0");
    Result lockResult = fixture.lock("--build-deps=source");
    assertThat(lockResult.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(lockResult.err())
        .contains("cannot build tool 1.0", "the build failed", "other packages need it to build");
    fixture.publishSdist(
        new SdistBuilder("tool", "1.0")
            .appendToBackend("build_wheel = lambda *a, **k: exec('raise SystemExit(3)')"),
        "tool",
        "1.0");
    assertSucceeds(fixture.lock("--build-deps=source"));

    Result buildResult = fixture.build("--build-deps=source");

    assertThat(buildResult.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(buildResult.err())
        .contains("cannot build tool 1.0", "the build failed (exit code 3)")
        .contains("cannot build demo 1.0\n  cause: it needs tool 1.0");
    assertThat(tempDir.resolve("wheels").resolve("good-1.0-py3-none-any.whl")).exists();
    assertThat(tempDir.resolve("wheels").resolve(DEMO_WHEEL)).doesNotExist();
  }

  @Test
  void printsBuildDependencyGraphAndReverseDependencies() {
    fixture.writeRequirements(publishDemoSdist());
    fixture.publishSdist("tool", "1.0", "lib");
    fixture.publishSdist("lib", "2.0");
    assertThat(fixture.lock("--graph").err())
        .contains("the build lock does not exist", "to create it, run:\n  asaman lock");
    assertSucceeds(fixture.lock("--build-deps=source"));

    assertThat(fixture.lock("--graph").out())
        .isEqualTo("demo 1.0 (requested)\n  lib 2.0\n  tool 1.0\n    lib 2.0\n");
    assertThat(fixture.lock("--graph=dot").out())
        .startsWith("digraph build {")
        .contains("\"demo==1.0\" -> \"tool==1.0\";", "\"tool==1.0\" -> \"lib==2.0\";");
    assertThat(fixture.lock("--graph=json").out())
        .contains("asaman/lock-graph/1", "\"from\" : \"source\"", "\"to\" : \"lib==2.0\"");
    assertThat(fixture.lock("--why", "LIB").out())
        .isEqualTo("lib 2.0\n  demo 1.0 (requested)\n  tool 1.0\n    demo 1.0 (requested)\n");
    assertThat(fixture.lock("--why", "nobody").err()).contains("nobody was not found in ");
  }

  @Test
  void buildsFromOfflineBundle() throws Exception {
    fixture.writeRequirements(publishDemoSdist());
    fixture.publishSdist("tool", "1.0", "lib");
    fixture.publishSdist("lib", "2.0");
    assertSucceeds(fixture.build());
    String hash = fixture.hashBuiltWheel(DEMO_WHEEL);
    assertSucceeds(fixture.lock("--build-deps=source"));
    Path bundle = tempDir.resolve("bundle.tar");
    assertSucceeds(bundle(bundle));
    byte[] firstBundleBytes = Files.readAllBytes(bundle);
    assertSucceeds(bundle(bundle));
    assertThat(Files.readAllBytes(bundle)).isEqualTo(firstBundleBytes);
    fixture.index.close();

    assertSucceeds(fixture.buildWithCache("another", "--bundle", bundle.toString()));
    assertThat(fixture.hashBuiltWheel(DEMO_WHEEL)).isEqualTo(hash);
    assertSucceeds(
        fixture.buildWithCache("third", "--bundle", bundle.toString(), "--build-deps=source"));
    assertThat(fixture.hashBuiltWheel(DEMO_WHEEL)).isEqualTo(hash);
    Files.delete(tempDir.resolve("requirements.build.toml"));
    assertSucceeds(fixture.buildWithCache("fourth", "--bundle", bundle.toString()));
  }

  private Result bundle(Path bundle, String... options) {
    return fixture.run(
        Stream.concat(
                Stream.of(
                    "bundle",
                    tempDir.resolve("requirements.txt").toString(),
                    "-o",
                    bundle.toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  @Test
  void rejectsIncompleteOfflineBundle() throws Exception {
    fixture.writeRequirements(publishDemoSdist());
    fixture.publishSdist("tool", "1.0");
    fixture.publishSdist("lib", "2.0");
    Path bundle = tempDir.resolve("bundle.tar");
    assertThat(bundle(bundle).err()).contains("`asaman bundle` requires it");
    assertSucceeds(fixture.lock("--build-deps=source"));
    assertSucceeds(bundle(bundle, "--build-deps=source"));
    assertThat(fixture.buildWithCache("another", "--bundle", bundle.toString()).err())
        .contains("-py3-none-any.whl was not found in " + bundle);
    byte[] bundleBytes = Files.readAllBytes(bundle);
    for (int length : new int[] {0, 100, 3000, bundleBytes.length / 2}) {
      Files.write(bundle, java.util.Arrays.copyOf(bundleBytes, length));
      Result truncatedBundleResult =
          fixture.buildWithCache("another", "--bundle", bundle.toString());
      assertThat(truncatedBundleResult.exitCode())
          .as("cut to %d", length)
          .isEqualTo(ExitCode.FAILED);
      assertThat(truncatedBundleResult.err()).startsWith("error: cannot use the bundle " + bundle);
      assertOnlyErrors(1, truncatedBundleResult.err());
    }
  }
}
