package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests running `asaman build` on an application's requirements or lock file.
final class BuildApplicationDependenciesTest {
  private static final String DEMO_WHEEL = "demo-1.0-py3-none-any.whl";

  @TempDir Path tempDir;

  private static CliTestRunner.Result assertSucceeds(CliTestRunner.Result result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result;
  }

  private static Path publishToolWheel(
      LockAndBuildCommandFixture fixture, String version, String uploadDate) {
    return fixture.publishWheel(
        "tool-" + version + "-py3-none-any.whl", "tool", version, uploadDate + "T00:00:00Z");
  }

  /// Adds a `demo` wheel that contains the given paths to the fake index.
  private void publishDemoWheel(LockAndBuildCommandFixture fixture, String... paths)
      throws IOException {
    // Make each file 100 kB, so that the first HTTP range request cannot fetch the whole wheel.
    byte[] content = new byte[100_000];
    new Random(1).nextBytes(content);
    Path wheel = tempDir.resolve("published.zip");
    CanonicalZipWriter.write(
        wheel,
        Stream.of(paths)
            .map(path -> new CanonicalZipWriter.Item(path, CanonicalZipWriter.Content.of(content)))
            .toList(),
        WheelTimes.DEFAULT_EPOCH);
    fixture.index.add("demo", DEMO_WHEEL, Files.readAllBytes(wheel));
  }

  @Test
  void warnsWhenBuiltWheelLacksFilesOfPublishedWheel() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeRequirements(fixture.publishSdist("demo", "1.0"));
      publishDemoWheel(
          fixture,
          "demo.py",
          "_fast.abi3.so",
          "data.json",
          "_fast.c",
          "demo.libs/libz-01234567.so.1");
      for (String expectedStatus : List.of("built", "cached")) {
        CliTestRunner.Result result =
            assertSucceeds(fixture.build("--json", tempDir.resolve("report.json").toString()));
        assertThat(result.err())
            .contains("differs from the published wheel", "lacks _fast.abi3.so, data.json")
            .contains("the sdist's build compiles nothing")
            .doesNotContain("--hermetic");
        assertThat(result.out()).contains(expectedStatus + ", lacks 2 files");
        assertThat(tempDir.resolve("report.json")).content().contains("data.json");
      }
      assertThat(assertSucceeds(fixture.build("--source-date-epoch", "1700000000")).out())
          .contains("lacks 2 files");
      assertThat(fixture.index.requests())
          .filteredOn(request -> request.path().endsWith(DEMO_WHEEL))
          .hasSize(1);
    }
  }

  @Test
  void suggestsPublishedWheelWhenBuiltWheelIsEmpty() {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      SdistBuilder emptyProject = new SdistBuilder("demo", "1.0");
      emptyProject.file(
          "backend/own.py",
          emptyProject
              .files()
              .get("backend/own.py")
              .replace("NAME + \".py\"", "info + \"/notes\""));
      Path sdist = fixture.publishSdist(emptyProject, "demo", "1.0");
      Path otherSdist = fixture.publishSdist("other", "1.0");
      fixture.writeRequirements(sdist, otherSdist);
      Path wheel = fixture.publishWheel("demo", "1.0");
      assertThat(fixture.build().err()).contains("its wheel is empty", "--only-binary demo");
      assertThat(fixture.build("--only-binary", "demo").err())
          .contains("with a listed hash was not found");
      assertThat(tempDir.resolve("wheels/" + DEMO_WHEEL)).doesNotExist();

      fixture.writeFile(
          "requirements.txt",
          "demo==1.0 --hash=sha256:%s\nother==1.0 --hash=sha256:%s"
              .formatted(
                  LockAndBuildCommandFixture.sha256(wheel),
                  LockAndBuildCommandFixture.sha256(otherSdist)));
      assertSucceeds(fixture.lock("--only-binary", "demo"));
      CliTestRunner.Result offlineResult = buildFromBundle(fixture);
      assertThat(offlineResult.err()).containsOnlyOnce("cannot compare the built wheels");
      assertThat(offlineResult.out()).contains("demo 1.0 is the published wheel");
      assertThat(fixture.hashBuiltWheel(DEMO_WHEEL))
          .isEqualTo(LockAndBuildCommandFixture.sha256(wheel));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          pylock.toml | wheels = [{name='q-1-py3-none-any.whl', hashes.sha256='HASH'}] | 1 | `pip lock` needs `--no-binary :all:`
          pylock.toml | wheels = []                        | 1 | pinned git commit of q 1 was not found
          pylock.toml | vcs = {}                           | 1 | pinned git commit of q 1 was not found
          pylock.toml | directory.path = '../q'            | 0 | skipped your local projects (q)
          uv.lock     | source.directory = '../q'          | 0 | skipped your local projects (q)
          uv.lock     | source.git = 'x'                   | 1 | pinned git commit of q 1 was not found
          uv.lock     | source.registry = 'x'              | 2 | --no-hash
          uv.lock     | source.path = 'q-1-py3-none-any.whl', wheels = [{hash='sha256:HASH'}] | 1 | --only-binary q
          poetry.lock | files = []                         | 2 | --no-hash
          poetry.lock | source.type = 'git'                | 1 | pinned git commit of q 1 was not found
          """)
  void reportsLockedPackageThatCannotBeBuiltFromSource(
      String lockFileName, String entry, int exitCode, String expectedMessage) {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      String hash = LockAndBuildCommandFixture.sha256(fixture.publishSdist("demo", "1.0"));
      fixture.writeFile("pyproject.toml", "project.name = 'p'");
      String lockPrefix =
          switch (lockFileName) {
            case "uv.lock" ->
                "version=1\npackage=[{name='p', source.virtual='.', dependencies=[{name='q'}, {name='demo'}]}, {name='demo', version='1.0', source.path='demo-1.0.tar.gz', sdist.hash='sha256:HASH'},";
            case "poetry.lock" ->
                "metadata.lock-version='2.1'\npackage=[{name='demo', version='1.0', files=[{file='demo-1.0.tar.gz', hash='sha256:HASH'}]},";
            default ->
                "lock-version='1.0'\npackages=[{name='demo', archive={path='demo-1.0.tar.gz', hashes.sha256='HASH'}},";
          };
      Path lock =
          fixture.writeFile(
              lockFileName,
              (lockPrefix + "{name='q', version='1', " + entry + "}]").replace("HASH", hash));
      CliTestRunner.Result result =
          fixture.run("build", lock.toString(), "-o", tempDir.resolve("wheels").toString());
      assertThat(result.err()).contains(lock + ":", expectedMessage);
      assertThat(result.exitCode()).isEqualTo(exitCode);
      assertThat(Files.exists(tempDir.resolve("wheels/" + DEMO_WHEEL))).isEqualTo(exitCode < 2);
    }
  }

  private CliTestRunner.Result buildFromBundle(LockAndBuildCommandFixture fixture) {
    String bundle = tempDir.resolve("bundle.tar").toString();
    assertSucceeds(
        fixture.run("bundle", tempDir.resolve("requirements.txt").toString(), "-o", bundle));
    return assertSucceeds(fixture.buildWithCache("empty", "--bundle", bundle));
  }

  @Test
  void buildsBuildDependencyFromSdistWhenNoWheelExists() {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.publishWheel("tool", "1.0");
      fixture.publishSdist("inner", "1.0", "tool");
      fixture.publishSdist("plugin", "1.0", "inner");
      fixture.publishSdist("plugin", "2.0", "plugin");
      fixture.writeRequirements(
          fixture.publishSdist(
              new SdistBuilder("demo", "1.0").appendToBackend("import plugin"),
              "demo",
              "1.0",
              "plugin<2"));
      assertSucceeds(fixture.lock("--exclude-newer", "2025-01-01"));
      assertThat(assertSucceeds(fixture.lock()).out())
          .contains("did not change", "(2 built from source)");
      buildFromBundle(fixture);
      assertThat(fixture.readBuildRecord(DEMO_WHEEL))
          .contains("plugin-1.0-py3-none-any.whl", "\"source\"");

      fixture.writeRequirements(fixture.publishSdist("circle", "1.0", "plugin"));
      assertThat(fixture.lock("--exclude-newer", "2025-01-01").err())
          .contains("need each other to be built", "plugin -> plugin");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          exclude-newer = '1 week'                                                 | 2
          exclude-newer = '2023-06-01'                                             | 1
          exclude-newer-package = { tool = '2023-06-01' }                          | 1
          exclude-newer = '2020-01-01' ; exclude-newer-package = { tool = false }  | 2
          build-constraint-dependencies = ['tool>=3']                              | 3
          """)
  void honorsUvSettingsWhenResolvingBuildDependencies(String settings, int version) {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      // The last two are newer than both the sdist and Python 3.15.
      List<String> days = List.of("2023-01-01", "2024-01-01", "2026-11-01", "2026-12-01");
      for (int i = 0; i < days.size(); i++) {
        publishToolWheel(fixture, (i + 1) + ".0", days.get(i));
      }
      fixture.writeRequirements(fixture.publishSdist("demo", "1.0", "tool"));
      fixture.writeFile("pyproject.toml", "[tool.uv]\n" + settings.replace(';', '\n'));
      assertSucceeds(fixture.lock());
      assertSucceeds(fixture.build());
      assertThat(fixture.readBuildRecord(DEMO_WHEEL))
          .contains("tool-" + version + ".0-py3", settings.split(" ")[0]);
    }
  }

  @Test
  void usesLocalWheelAsBuildDependency() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.publishWheel("tool", "9.0");
      Path localToolWheel = new TestWheelWriter(tempDir).add("tool", "1.0");
      String demoRequirement =
          Files.readString(fixture.writeRequirements(fixture.publishSdist("demo", "1.0", "tool")));
      fixture.writeFile(
          "requirements.txt",
          demoRequirement
              + localToolWheel
              + " --hash=sha256:"
              + LockAndBuildCommandFixture.sha256(localToolWheel));
      fixture.writeFile("asaman.toml", "only-binary = ['tool']");
      assertSucceeds(fixture.lock());
      buildFromBundle(fixture);
      assertThat(fixture.readBuildRecord(DEMO_WHEEL))
          .contains(LockAndBuildCommandFixture.sha256(localToolWheel));
    }
  }

  @Test
  void keepsLockedBuildDependenciesWhenUvSettingsChange() {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      Path olderToolWheel = publishToolWheel(fixture, "1.0", "2023-01-01");
      publishToolWheel(fixture, "2.0", "2024-01-01");
      fixture.writeRequirements(fixture.publishSdist("demo", "1.0", "tool"));
      assertSucceeds(fixture.lock());
      String settings =
          "no-build-isolation = true\nbuild-constraint-dependencies = [{ requirement = 'tool==1.0', hashes = ['sha256:%s'] }]";
      fixture.writeFile("uv.toml", settings.formatted("0".repeat(64)));
      assertThat(assertSucceeds(fixture.build("--locked")).err())
          .contains("using the outdated build settings", "does not apply `no-build-isolation`");
      assertThat(fixture.readBuildRecord(DEMO_WHEEL)).contains("tool-2.0");
      assertThat(fixture.lock().err())
          .contains("no file matches the hashes in your build constraints");

      fixture.writeFile(
          "uv.toml", settings.formatted(LockAndBuildCommandFixture.sha256(olderToolWheel)));
      assertSucceeds(fixture.lock());
      assertSucceeds(fixture.build());
      assertThat(fixture.readBuildRecord(DEMO_WHEEL)).contains("tool-1.0");

      fixture.writeFile("pyproject.toml", "[tool.uv.sources]\ntool = { path = 'missing' }");
      assertThat(fixture.build().err())
          .contains("your project now has another source for the build dependency tool 1.0");
    }
  }
}
