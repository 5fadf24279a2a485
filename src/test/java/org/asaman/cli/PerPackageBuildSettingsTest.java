package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the `[packages.NAME]` settings of `asaman.toml` with real builds.
final class PerPackageBuildSettingsTest {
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

  /// Publishes the `demo` sdist and pins it in `requirements.txt`. The sdist's `build_wheel` hook
  /// first runs `pythonCode` in the source directory.
  private void publishDemoSdist(String pythonCode) {
    String indentedCode = pythonCode.indent(4).stripTrailing();
    fixture.writeRequirements(
        fixture.publishSdist(
            new SdistBuilder("demo", "1.0")
                .appendToBackend(
                    "plain = build_wheel\n"
                        + "def build_wheel(folder, settings=None, metadata=None):\n"
                        + indentedCode
                        + "\n    return plain(folder, settings)\n"),
            "demo",
            "1.0",
            "tool"));
  }

  private static void assertSucceeds(Result result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  private String readRecordedCacheKey() {
    return fixture
        .readBuildRecord(DEMO_WHEEL)
        .lines()
        .filter(line -> line.contains("\"action\""))
        .findFirst()
        .orElseThrow();
  }

  private String readBuildLogs() throws IOException {
    StringBuilder logText = new StringBuilder();
    try (var files = Files.newDirectoryStream(tempDir.resolve("store/logs"))) {
      for (Path file : files) {
        logText.append(Files.readString(file));
      }
    }
    return logText.toString();
  }

  @Test
  void appliesAndRecordsPerPackageBuildSettings() throws IOException {
    publishDemoSdist("import os, json; print('SEEN', os.environ.get('FOO'), json.dumps(settings))");
    assertSucceeds(fixture.build());
    String defaultCacheKey = readRecordedCacheKey();
    Path _ =
        fixture.writeFile(
            "asaman.toml",
            """
            [packages."demo>=1"]
            environment = { FOO = "bar" }
            config-settings = { one = "1", more = ["a", "b"] }
            extra-build-requires = ["lib"]

            [packages."demo<1"]
            environment = { FOO = "another version's" }

            [packages.demoo]
            timeout = 3
            """);

    Result buildResult = fixture.build();
    assertSucceeds(buildResult);
    assertThat(buildResult.err())
        .contains("asaman.toml: the settings for these packages match no requirement\n  demoo\n");

    assertThat(readRecordedCacheKey()).isNotEqualTo(defaultCacheKey);
    assertThat(fixture.readBuildRecord(DEMO_WHEEL))
        .contains(
            "\"FOO\" : \"bar\"",
            "environment FOO=bar",
            "config-settings more = [\\\"a\\\", \\\"b\\\"]")
        .contains("extra-build-requires lib", "lib-2.0-py3-none-any.whl");
    assertThat(tempDir.resolve("store/logs"))
        .isDirectoryContaining(
            log -> String.valueOf(log.getFileName()).matches("demo-1\\.0-[0-9a-f]{8}\\.log"));
    assertThat(readBuildLogs()).contains("SEEN bar {\"more\": [\"a\", \"b\"], \"one\": \"1\"}");
    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile()).contains("    \"environment FOO=bar\",\n");
    assertSucceeds(fixture.build());
    Path _ = fixture.writeFile("asaman.toml", "[packages.demo]\nenvironment = { FOO = \"baz\" }\n");
    Result staleLockResult = fixture.build();
    assertThat(staleLockResult.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(staleLockResult.err())
        .contains("demo 1.0 has different settings: added environment FOO=baz, removed ")
        .contains("removed environment FOO=bar");
    assertSucceeds(fixture.lock());
    assertSucceeds(fixture.build());
  }

  @Test
  void replacesAllBuildRequirementsWithConfiguredList() {
    fixture.writeRequirements(
        fixture.publishSdist(
            new SdistBuilder("demo", "1.0")
                .appendToBackend(
                    "get_requires_for_build_wheel = lambda s=None: ['nowhere-to-be-had']"),
            "demo",
            "1.0",
            "not-there-either"));
    assertThat(fixture.build().exitCode()).isEqualTo(ExitCode.FAILED);
    Path _ =
        fixture.writeFile(
            "pyproject.toml", "[tool.asaman.packages.demo]\nbuild-requires = ['lib']\n");

    assertSucceeds(fixture.build());

    assertThat(fixture.readBuildRecord(DEMO_WHEEL))
        .contains("build-requires lib")
        .doesNotContain("nowhere");
    assertSucceeds(fixture.lock());
    assertThat(fixture.readLockFile()).contains("requires = [\"lib\"]", "dynamic-requires = []");
    assertSucceeds(fixture.buildWithCache("another"));
  }

  @Test
  void addsConfiguredPatchesAndSourceFilesToBuild() throws Exception {
    publishDemoSdist(
        "assert open('vendor/data.txt').read() == 'data'; assert open('vendor/lib/module.py')");
    byte[] data = "data".getBytes(java.nio.charset.StandardCharsets.UTF_8);
    Path archive = new SdistBuilder("vendored", "1.0").write(tempDir);
    try (FakeIndex fileServer = new FakeIndex()) {
      FakeIndex _ = fileServer.add("data", "data.txt", data);
      Path _ =
          fixture.writeFile(
              "asaman.toml",
              """
              [packages.demo]
              patches = ["patches/answer.patch"]

              [[packages.demo.sources]]
              to = "vendor/data.txt"
              url = "%s"
              hashes = { sha256 = "%s" }

              [[packages.demo.sources]]
              to = "vendor/lib"
              path = "%s"
              hashes = { sha256 = "%s" }
              unpack = true
              """
                  .formatted(
                      fileServer.url("/files/data.txt"),
                      Digest.of(data).hash(),
                      archive.getFileName(),
                      Digest.of(Files.readAllBytes(archive)).hash()));
      String patch =
          """
          --- a/module.py
          +++ b/module.py
          @@ -1 +1,2 @@
          -answer = 42
          +answer = 43
          +more = 1
          """;
      Path _ = fixture.writeFile("patches/answer.patch", patch);

      assertSucceeds(fixture.build());
      String hash = fixture.hashBuiltWheel(DEMO_WHEEL);
      assertSucceeds(fixture.lock());
      Path bundle = tempDir.resolve("b.tar");
      assertSucceeds(
          fixture.run(
              "bundle", tempDir.resolve("requirements.txt").toString(), "-o", bundle.toString()));
      fileServer.close();
      fixture.index.close();
      assertSucceeds(fixture.buildWithCache("another", "--bundle", bundle.toString()));
      assertThat(fixture.hashBuiltWheel(DEMO_WHEEL)).isEqualTo(hash);
      Path _ = fixture.writeFile("patches/answer.patch", patch.replace("43", "44"));
      assertThat(fixture.build().err())
          .contains("demo 1.0 has different settings: added patch patches/answer.patch sha256:");
      Files.delete(tempDir.resolve("requirements.build.toml"));
      Path _ = fixture.writeFile("patches/answer.patch", patch.replace("42", "41"));
      assertThat(fixture.build().err())
          .contains("failed to apply the patch 'patches/answer.patch' to demo-1.0.tar.gz")
          .contains("hunk 1 does not match 'module.py' at line 1");
    }
  }

  @Test
  void buildsConfiguredSubdirectoryOfSdist() {
    fixture.writeRequirements(
        fixture.publishSdist(
            new SdistBuilder("demo", "1.0")
                .file(
                    "python/pyproject.toml",
                    "[build-system]\nrequires = []\nbuild-backend = 'own'\nbackend-path = ['.']\n")
                .file(
                    "python/own.py",
                    "from pathlib import Path\nimport sys\nsys.path.insert(0, '../backend')\nimport importlib.util\nspec = importlib.util.spec_from_file_location('real', '../backend/own.py')\nreal = importlib.util.module_from_spec(spec)\nspec.loader.exec_module(real)\nbuild_wheel = real.build_wheel\n")
                .file("python/module.py", "answer = 'python'\n"),
            "demo",
            "1.0",
            "not-there"));
    Path _ = fixture.writeFile("asaman.toml", "[packages.demo]\ndirectory = 'python'\n");

    assertSucceeds(fixture.build());

    assertThat(fixture.readBuildRecord(DEMO_WHEEL))
        .contains("directory python", "\"requires\" : [ ]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bwrap", "unshare"})
  void requiresOptInForNetworkAccessDuringBuild(String sandbox) {
    publishDemoSdist(
        "import urllib.request; urllib.request.urlopen('"
            + fixture.index.url("/simple/tool/")
            + "')");
    assertThat(fixture.build("--sandbox", sandbox).exitCode()).isEqualTo(ExitCode.FAILED);
    Path _ = fixture.writeFile("asaman.toml", "[packages.demo]\nallow-network = true\n");

    Result result = fixture.build("--sandbox", sandbox);

    assertSucceeds(result);
    assertThat(result.err()).contains("warning: demo 1.0: the build had network access");
    assertThat(fixture.readBuildRecord(DEMO_WHEEL)).contains("\"network\" : true", "allow-network");
    assertSucceeds(fixture.lock());
    String bundle = tempDir.resolve("b.tar").toString();
    String requirements = tempDir.resolve("requirements.txt").toString();
    assertSucceeds(fixture.run("bundle", requirements, "-o", bundle));
    assertThat(fixture.build("--bundle", bundle).err())
        .contains("`allow-network` is set for demo, but `--bundle` builds offline");
  }

  @Test
  void letsLaterSettingsOverrideEarlierOnes() {
    publishDemoSdist("pass");
    Path _ =
        fixture.writeFile(
            "asaman.toml",
            """
            [packages."demo>=1"]
            environment = { WHICH = "general" }
            [packages."demo==1.0"]
            environment = { WHICH = "specific" }
            """);

    assertSucceeds(fixture.build());

    assertThat(fixture.readBuildRecord(DEMO_WHEEL)).contains("\"WHICH\" : \"specific\"");
  }

  @Test
  void appliesPerPackageTimeout() {
    publishDemoSdist("import time; time.sleep(60)");
    Path _ = fixture.writeFile("asaman.toml", "[packages.demo]\ntimeout = 1\n");

    assertThat(fixture.build().err()).contains("timed out");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          [packages.demo]\\ntimeuot = 3 | :2:1: unknown key 'timeuot'\\nhint: use 'timeout'
          [packages.demo]\\ntimeout = "3" | :2:1: 'timeout' must be a number
          [packages.demo]\\ntimeout = 0 | :2:1: `timeout` must be between
          [packages.demo]\\npatches = [3] | :2:1: 'patches' must be an array of strings and tables
          [packages.demo]\\npatches = ["nope"] | :2:1: the patch 'nope' is missing\\nhint: check the path
          [packages.demo]\\nextra-build-requires = ["a =="] | :2:1: 'extra-build-requires':
          [packages.demo]\\nenvironment = { PATH = "/" } | :2:17: cannot set PATH, which asaman keeps the same in every build
          [packages.demo]\\nenvironment = { "a-b" = "/" } | :2:17: 'a-b' is not a valid environment variable name
          [packages.demo]\\nenvironment = { A = 1 } | :2:17: 'A' must be a string
          [packages.demo]\\ndirectory = "../up" | :2:1: '../up' is not a path inside the package's source
          [packages.demo]\\nallow-network = "yes" | :2:1: 'allow-network' must be true or false
          [packages."demo[x]"] | :1:1: 'demo[x]' cannot have extras, a marker or a URL
          [[packages.demo.sources]]\\nto = "a"\\nurl = "https://h.invalid/a" | :1:1: this entry has no 'hashes'
          [[packages.demo.sources]]\\nto = "a"\\nurl = "https://h.invalid/a"\\nhashes = {} | :4:1: this entry of `sources` has no sha256 hash
          [[packages.demo.sources]]\\nto = "a"\\nhashes = { sha256 = "00" } | :1:1: each entry of `sources` must set exactly one of
          [[packages.demo.sources]]\\nto = "a"\\nurl = "ftp://h/a"\\nhashes = {} | :3:1: 'url': 'ftp://h/a' is not an http
          seed = ["a b"] | :1:1: 'seed': 'a b' is not a project name
          [other] | :1:1: unknown key 'other'
          [packages.demo | :1:15: Unexpected
          """)
  void reportsInvalidSettingWithLineAndColumn(String text, String expectedMessage) {
    publishDemoSdist("pass");
    Path file = fixture.writeFile("asaman.toml", text.replace("\\n", "\n") + "\n");

    Result result = fixture.build();

    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err())
        .startsWith("error: " + file + expectedMessage.replace("\\n", "\n"))
        .matches("error: .*\nhint: .*\n");
  }

  @Test
  void rejectsSettingsInBothAsamanTomlAndPyproject() {
    publishDemoSdist("pass");
    Path _ = fixture.writeFile("asaman.toml", "");
    Path _ = fixture.writeFile("pyproject.toml", "[project]\nname = 'x'\n");
    assertSucceeds(fixture.build());
    Path _ = fixture.writeFile("pyproject.toml", "[tool.asaman]\nbackend = 'flit_core.buildapi'\n");
    assertSucceeds(fixture.build());
    Path _ = fixture.writeFile("pyproject.toml", "[tool.asaman]\n");

    assertThat(fixture.build().err())
        .contains("found settings in both", "hint: move all settings into one of them");
  }
}
