package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.ScriptedSdist;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman verify` on wheels that come with a `.build.json` file. That file describes how the
/// wheel was built, and an attacker could forge it.
final class VerifyWheelWithBuildRecordTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path tempDir;

  @BeforeAll
  static void configureUvPath() {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
  }

  @Test
  void rebuildsWheelFromBuildRecordWithoutLockFile() throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    JsonNode wheelResult = verify(0, wheel);
    assertThat(wheelResult.path("result").asString()).isEqualTo("match");
    assertThat(wheelResult.path("filename").asString()).isEqualTo("clean-1.0-py3-none-any.whl");
    Path emptyDirectory = Files.createDirectory(tempDir.resolve("elsewhere"));
    CliTestRunner.Result missingSdistResult =
        run(
            "verify",
            wheel.getParent().toString(),
            "--no-index",
            "--find-links",
            emptyDirectory.toString());
    assertThat(missingSdistResult.exitCode()).isEqualTo(1);
    assertThat(CliTestRunner.unwrapLines(missingSdistResult.out()))
        .contains("the index does not list the locked file clean-1.0.tar.gz", "--find-links");
  }

  @Test
  void reportsDifferentPythonVersionAsCauseOfMismatch() throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "files['x.txt'] = sys.version.split()[0]"));
    Path record = Path.of(wheel + ".build.json");
    // Simulate a wheel that was built on another machine with Python 3.99.0.
    Path otherWheel = build(new ScriptedSdist("clean", "files['x.txt'] = '3.99.0'"));
    String editedRecord =
        Files.readString(record, UTF_8)
            .replaceFirst("\"version\" : \"3\\.[0-9.]+\"", "\"version\" : \"3.99.0\"")
            .replaceFirst(
                "\"sha256\" : \"[0-9a-f]{64}\"",
                "\"sha256\" : \"" + Digest.of(Files.readAllBytes(otherWheel)).hash() + "\"");
    Files.copy(otherWheel, wheel, StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(record, editedRecord, UTF_8);
    JsonNode wheelResult = verify(1, wheel);
    assertThat(wheelResult.path("summary").asString())
        .contains("interpreter", "3.99.0 in one build", "x.txt");
  }

  @Test
  void rejectsWheelWithWrongHashOrMalformedBuildRecord() throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    Path record = Path.of(wheel + ".build.json");
    Files.writeString(wheel, "other");
    assertThat(run("verify", wheel.toString()).err())
        .contains("hash mismatch")
        .containsOnlyOnce("error:");
    Files.writeString(record, "{]");
    assertThat(run("verify", wheel.toString()).err())
        .contains("is not a valid build record")
        .containsOnlyOnce("error:");
  }

  private static void editBuildRecord(Path wheel, String regex, String replacement)
      throws IOException {
    Path record = Path.of(wheel + ".build.json");
    String text = Files.readString(record, UTF_8);
    assertThat(text).containsPattern(regex);
    Files.writeString(record, text.replaceFirst(regex, replacement), UTF_8);
  }

  /// Replaces the wheel with a backdoored one, and updates the hash in the build record to match.
  private void tamper(Path wheel) throws IOException {
    Path otherWheel = build(new ScriptedSdist("clean", "files['x.txt'] = 'a back door'"));
    Files.copy(otherWheel, wheel, StandardCopyOption.REPLACE_EXISTING);
    editBuildRecord(
        wheel,
        "\"sha256\" : \"[0-9a-f]{64}\"",
        "\"sha256\" : \"" + Digest.of(Files.readAllBytes(otherWheel)).hash() + "\"");
  }

  @ParameterizedTest
  @CsvSource({"Clean, 1.0", "clean, 1.0.0", "CLEAN, 1"})
  void detectsTamperingRegardlessOfPackageNameSpelling(String name, String version)
      throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    tamper(wheel);
    editBuildRecord(wheel, "\"name\" : \"clean\"", "\"name\" : \"" + name + "\"");
    editBuildRecord(wheel, "\"version\" : \"1.0\"", "\"version\" : \"" + version + "\"");
    assertThat(verify(1, wheel).path("result").asString()).isEqualTo("differs");
  }

  @Test
  void rejectsBuildRecordWithWrongPackageVersion() throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    tamper(wheel);
    editBuildRecord(wheel, "\"version\" : \"1.0\"", "\"version\" : \"2.0\"");
    CliTestRunner.Result result = run("verify", wheel.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("describes another package or version");
  }

  /// An attacker could record a config setting such as `--build-lib=tests`, which makes setuptools
  /// package the test files. A rebuild that trusted the setting would reproduce the malicious
  /// wheel.
  @Test
  void rejectsBuildRecordWithUnexpectedConfigSettings() throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    editBuildRecord(
        wheel,
        "\"config-settings\" : \\{ \\}",
        "\"config-settings\" : { \"--global-option\": [\"build\", \"--build-lib=tests\"] }");
    CliTestRunner.Result result = run("verify", wheel.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("was built with different settings than yours");
  }

  @Test
  void rejectsWheelRenamedToDifferentPackage() throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    String name = "requests-9.0-py3-none-any.whl";
    Path otherWheel = Files.copy(wheel, wheel.resolveSibling(name));
    Files.copy(Path.of(wheel + ".build.json"), Path.of(otherWheel + ".build.json"));
    CliTestRunner.Result renamedWheelResult = run("verify", otherWheel.toString());
    assertThat(renamedWheelResult.exitCode()).isEqualTo(2);
    assertThat(renamedWheelResult.err())
        .contains("rename it back to clean-1.0-py3-none-any.whl")
        .containsOnlyOnce("error:");
    editBuildRecord(
        otherWheel,
        "\"filename\" : \"clean-1.0-py3-none-any.whl\"",
        "\"filename\" : \"" + name + "\"");
    CliTestRunner.Result editedRecordResult = run("verify", otherWheel.toString());
    assertThat(editedRecordResult.exitCode()).isEqualTo(2);
    assertThat(editedRecordResult.err()).contains("describes another package or version");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s/planted.tar.gz", "../../planted.tar.gz", "..", ""})
  void rejectsPathTraversalInRecordedSdistName(String name) throws IOException {
    Path wheel = build(new ScriptedSdist("clean", "pass"));
    String path = name.formatted(tempDir);
    editBuildRecord(
        wheel, "\"filename\" : \"clean-1.0.tar.gz\"", "\"filename\" : \"" + path + "\"");
    CliTestRunner.Result result = run("verify", wheel.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err())
        .contains("is not a valid record of the wheel's build")
        .containsOnlyOnce("error:");
    assertThat(tempDir.resolve("planted.tar.gz")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://%s/shutdown", "https://%s/", "file:///dev/zero"})
  void doesNotFetchLocalUrlsFromBuildRecord(String urlTemplate) throws IOException {
    try (FakeIndex index = new FakeIndex()) {
      Path wheel = build(new ScriptedSdist("clean", "pass"));
      String url = urlTemplate.formatted(index.authority());
      editBuildRecord(wheel, "\"run\" : \\{", "\"run\" : { \"sdist-url\" : \"" + url + "\",");
      CliTestRunner.Result result =
          createRunner(Optional.empty()).runWithCache("other", "verify", wheel.toString());
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(CliTestRunner.unwrapLines(result.err() + result.out()))
          .contains("no other copy with the locked hash");
      assertThat(index.requests()).isEmpty();
    }
  }

  @Test
  void fetchesSdistFromIndexOrFindLinksWhenCacheIsEmpty() throws IOException {
    Path sdist = new ScriptedSdist("clean", "pass").write(tempDir);
    try (FakeIndex index = new FakeIndex()) {
      FakeIndex _ =
          index.add(
              "clean",
              "clean-1.0.tar.gz",
              Files.readAllBytes(sdist),
              Map.of("upload-time", "2024-03-01T00:00:00Z"));
      Path requirements = Files.writeString(tempDir.resolve("r.txt"), "clean==1.0\n");
      Path wheels = tempDir.resolve("of-index");
      CliTestRunner cliRunner = createRunner(Optional.of(index));
      CliTestRunner.Result buildResult =
          cliRunner.run("-r", requirements.toString(), "--no-hash", "-o", wheels.toString());
      assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
      CliTestRunner.Result indexResult =
          cliRunner.runWithCache("other", "verify", wheels.toString());
      assertThat(indexResult.exitCode()).as(indexResult.err() + indexResult.out()).isZero();
      CliTestRunner.Result findLinksResult =
          createRunner(Optional.empty())
              .runWithCache(
                  "third", "verify", wheels.toString(), "--find-links", tempDir.toString());
      assertThat(findLinksResult.exitCode())
          .as(findLinksResult.err() + findLinksResult.out())
          .isZero();
    }
  }

  private Path build(ScriptedSdist project) throws IOException {
    Path wheels = Files.createTempDirectory(tempDir, "wheels");
    // Only a test's first sdist goes into the `--find-links` directory, so that verification cannot
    // find later, tampered ones.
    Path sdist =
        project.write(Files.exists(tempDir.resolve("clean-1.0.tar.gz")) ? wheels : tempDir);
    CliTestRunner.Result result = run("-s", sdist.toString(), "-o", wheels.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    return wheels.resolve(project.name() + "-1.0-py3-none-any.whl");
  }

  private JsonNode verify(int exitCode, Path wheel) throws IOException {
    Path json = tempDir.resolve("verdicts.json");
    CliTestRunner.Result result =
        run(
            "verify",
            wheel.toString(),
            "--no-index",
            "--find-links",
            tempDir.toString(),
            "--json",
            json.toString());
    assertThat(result.exitCode()).as(result.err() + result.out()).isEqualTo(exitCode);
    return JSON.readTree(Files.readString(json, UTF_8)).path("wheels").path(0);
  }

  private CliTestRunner.Result run(String... arguments) {
    return createRunner(Optional.empty()).run(arguments);
  }

  private CliTestRunner createRunner(Optional<FakeIndex> index) {
    return new CliTestRunner(
        tempDir,
        index,
        (environment, out, err, arguments) ->
            new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments));
  }
}
