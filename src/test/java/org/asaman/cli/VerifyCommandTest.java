package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Tests `asaman verify` against a fake local index. See also [TamperedWheelTest] and
/// [VerifyWheelWithBuildRecordTest].
final class VerifyCommandTest {
  @TempDir Path tempDir;

  private PublishedWheelFixture fixture;

  @BeforeEach
  void setUp() {
    fixture = new PublishedWheelFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  /// Returns a copy of the wheel with every ZIP timestamp moved two days later.
  private static byte[] shiftTimestamps(byte[] wheel) {
    byte[] copy = wheel.clone();
    for (int i = 0; i + 4 <= copy.length; i++) {
      boolean isZipHeader = copy[i] == 'P' && copy[i + 1] == 'K';
      int dateOffset =
          isZipHeader && copy[i + 2] == 3 ? i + 12 : isZipHeader && copy[i + 2] == 1 ? i + 14 : -1;
      if (dateOffset >= 0) {
        copy[dateOffset] += 2;
      }
    }
    return copy;
  }

  @Test
  void reproducesWheelFromSavedRebuildInstructions() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    Result result = fixture.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    JsonNode wheel = fixture.readFirstResult();
    assertThat(wheel.path("result").asString()).isEqualTo("match");
    assertThat(wheel.path("sha256").asString())
        .isEqualTo(FakeIndex.sha256(fixture.originalWheel()));
    assertThat(wheel.path("tries").asInt()).isEqualTo(1);
    assertThat(result.out()).contains("1 of 1 wheel matches its source distribution");

    Path recipe =
        tempDir.resolve("recipes").resolve(PublishedWheelFixture.WHEEL_FILE_NAME + ".recipe.json");
    assertThat(recipe).content().contains("\"asaman/recipe/1\"").doesNotContain(tempDir.toString());
    Result recipeResult = fixture.verify(recipe.toString());
    assertThat(recipeResult.exitCode()).as(recipeResult.err()).isZero();
    assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("match");
    assertThat(fixture.readFirstResult().path("recipe")).isEqualTo(wheel.path("recipe"));
  }

  @Test
  void acceptsWheelThatDiffersOnlyInTimestamps() {
    fixture.publishWheel(shiftTimestamps(fixture.originalWheel()));
    Result result = fixture.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("match");
    assertThat(fixture.readFirstResult().path("times-copied").asBoolean()).isTrue();
    assertThat(result.out()).contains("source distribution, except for timestamps");
    assertThat(fixture.readFirstResult().path("causes").path(0).asString()).isEqualTo("clock");
    assertThat(tempDir.resolve("result.json"))
        .content()
        .contains(VerificationResultCause.CLOCK.description());
  }

  @Test
  void reportsWhoPublishedWheelAccordingToIndex() {
    publishWithProvenance(PublishedWheelFixture.WHEEL_FILE_NAME, "2025-01-02", "someone/tool");
    Result result = fixture.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out())
        .contains("published by GitHub someone/tool, as the index says (not verified)")
        .doesNotContain("publisher changed");
  }

  @Test
  void reportsPublisherChangeSincePreviousRelease() {
    publishWithProvenance("tool-0.9-py3-none-any.whl", "2025-01-01", "someone/tool");
    publishWithProvenance(PublishedWheelFixture.WHEEL_FILE_NAME, "2025-01-02", "else/tool");
    Result result = fixture.verify("tool==1.0");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(CliTestRunner.unwrapLines(result.out()))
        .contains(
            "publisher changed: tool 1.0 was published by GitHub else/tool, the release before by"
                + " GitHub someone/tool");
  }

  @Test
  void reportsProvenanceDroppedSincePreviousRelease() {
    publishWithProvenance("tool-0.9-py3-none-any.whl", "2025-01-01", "someone/tool");
    publishWithProvenance(PublishedWheelFixture.WHEEL_FILE_NAME, "2025-01-02", "");
    assertThat(fixture.verify("tool==1.0").out())
        .contains("tool 1.0 was published by an unidentified publisher, the release before by");
  }

  /// A malicious index could list the SHA-256 of a clean wheel together with the SHA-512 of a
  /// tampered one. Verification could then approve the clean wheel while pip installs the tampered
  /// one.
  @Test
  void rejectsWheelWhenIndexListsInconsistentHashes() throws IOException {
    String correctHash = FakeIndex.sha256(fixture.originalWheel());
    Map<String, String> inconsistentHashes =
        Map.of("sha256", correctHash, "sha512", "0".repeat(128));
    fixture.index.add(
        "tool",
        PublishedWheelFixture.WHEEL_FILE_NAME,
        fixture.originalWheel(),
        Map.of("hashes", inconsistentHashes));
    Files.writeString(
        tempDir.resolve("pyproject.toml"),
        """
        [tool.asaman.trust]
        quorum = 1
        [[tool.asaman.trust.builder]]
        name = "lab"
        key = "%s"
        evidence = "lab"
        """
            .formatted(SigningKey.generate().verifyingKey()));
    Path file = tempDir.resolve("requirements.txt");
    Files.writeString(file, "tool==1.0 --hash=sha512:" + "0".repeat(128) + "\n");
    Result result = fixture.verify(file.toString(), "--no-rebuild");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.out()).contains("hash mismatch");
  }

  /// Checks that the lock file and the index must agree on a wheel's file name. A malicious index
  /// could otherwise label the wheel as being for another platform, so that verification skips it.
  @Test
  void rejectsWheelNamedDifferentlyInLockFileAndIndex() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    String hash = FakeIndex.sha256(fixture.originalWheel());
    assertThat(verifyPylockWithWheel(PublishedWheelFixture.WHEEL_FILE_NAME, hash).exitCode())
        .isZero();
    Result failedRun = verifyPylockWithWheel("tool-1.0-py2-none-any.whl", hash);
    assertThat(failedRun.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(failedRun.out())
        .contains("the index has no tool-1.0-py2-none-any.whl with the locked hash");
  }

  /// Writes a `pylock.toml` that lists one wheel with the given name and hash, and runs `asaman
  /// verify` on it.
  private Result verifyPylockWithWheel(String fileName, String sha256) throws IOException {
    String text =
        """
        lock-version = "1.0"
        created-by = "a test"
        [[packages]]
        name = "tool"
        version = "1.0"
        wheels = [{ url = "https://files.invalid/%s", hashes = { sha256 = "%s" } }]
        """
            .formatted(fileName, sha256);
    return fixture.verify(Files.writeString(tempDir.resolve("pylock.toml"), text).toString());
  }

  private void publishWithProvenance(String fileName, String uploadDate, String repository) {
    String path = "/integrity/" + fileName;
    fixture.index.addPage(
        path,
        "application/json",
        """
        {"version": 1, "attestation_bundles": [{"publisher": {"kind": "GitHub",
        "repository": "%s", "workflow": "release.yml"}, "attestations": []}]}
        """
            .formatted(repository));
    Map<String, Object> fields =
        new java.util.HashMap<>(Map.of("upload-time", uploadDate + "T00:00:00Z"));
    if (!repository.isEmpty()) {
      fields.put("provenance", fixture.index.url(path).toString());
    }
    fixture.index.add("tool", fileName, fixture.originalWheel(), fields);
  }

  @Test
  void acceptsLocalCopyOfPublishedWheel() {
    fixture.publishWheel(fixture.originalWheel());
    Result result = fixture.verify(fixture.writeLocalWheel(fixture.originalWheel()).toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(fixture.readFirstResult().path("detail").isEmpty()).isTrue();
  }

  @Test
  void acceptsWheelOnlyIfRequirementHashMatches() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    Path file = tempDir.resolve("requirements.txt");
    Files.writeString(
        file, "tool==1.0 --hash=sha256:" + FakeIndex.sha256(fixture.originalWheel()) + "\n");
    assertThat(fixture.verify(file.toString()).exitCode()).isZero();

    Files.writeString(file, "tool==1.0 --hash=sha256:" + "0".repeat(64) + "\n");
    Result failedRun = fixture.verify(file.toString());
    assertThat(failedRun.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(failedRun.out()).contains("sha256:" + "0".repeat(64));
  }

  @Test
  void rejectsDownloadThatDoesNotMatchIndexHash() {
    fixture.publishWheel(fixture.originalWheel());
    fixture.index.injectFaults(
        "/files/" + PublishedWheelFixture.WHEEL_FILE_NAME,
        new FakeIndex.Fault.WrongContent(shiftTimestamps(fixture.originalWheel())));
    Result result = fixture.verify("tool==1.0");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(fixture.readFirstResult().path("causes").path(0).asString()).isEqualTo("unreadable");
  }

  @Test
  void verifiesRemainingPackagesWhenOneHasNoSdist() {
    fixture.publishWheel(fixture.originalWheel());
    fixture.index.add("alone", "alone-1.0-py3-none-any.whl", fixture.originalWheel());
    Result result = fixture.verify("alone==1.0", "tool==1.0");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("unknown");
    assertThat(fixture.readFirstResult().path("causes").path(0).asString()).isEqualTo("no-sdist");
    assertThat(result.out()).contains("1 of 2 wheels match their source distribution; 1 unknown");
  }

  @ParameterizedTest
  @ValueSource(strings = {"absent.txt", "tool>=1", "tool==1.*", "no such thing", "absent.whl"})
  void reportsUsageErrorForMissingFileOrUnpinnedVersion(String argument) {
    Result result = fixture.verify(argument);
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).matches("error: .*\n(  cause: .*\n)?hint: .*\n");
    assertThat(result.err()).contains(argument);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"schema\": \"asaman/recipe/1\"}", "{\"schema\": \"other\"}"})
  void rejectsMalformedRebuildInstructions(String text) throws IOException {
    Path file = Files.writeString(tempDir.resolve("x.recipe.json"), text);
    Result result = fixture.verify(file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains(file + ": the file is not a valid recipe");
  }

  @Test
  void failsWhenRebuildInstructionsNeedMissingPython() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    assertThat(fixture.verify("tool==1.0").exitCode()).isZero();
    Path recipe =
        tempDir.resolve("recipes").resolve(PublishedWheelFixture.WHEEL_FILE_NAME + ".recipe.json");
    String text =
        Files.readString(recipe).replaceFirst("\"python\" : \"[^\"]*\"", "\"python\" : \"3.4.1\"");
    Files.writeString(recipe, text);
    Result result = fixture.verify(recipe.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains("Python 3.4").contains("--python");
  }

  @Test
  void reusesCachedResultWithoutContactingIndex() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    Path file = tempDir.resolve("requirements.txt");
    Files.writeString(
        file, "tool==1.0 --hash=sha256:" + FakeIndex.sha256(fixture.originalWheel()) + "\n");
    assertThat(fixture.verify(file.toString()).exitCode()).isZero();
    JsonNode firstResult = fixture.readFirstResult();
    int requestCount = fixture.index.requests().size();

    assertThat(fixture.verify(file.toString()).exitCode()).isZero();

    assertThat(fixture.readFirstResult()).isEqualTo(firstResult);
    assertThat(fixture.index.requests()).hasSize(requestCount);
  }

  @Test
  void readsVerificationPolicyFromProjectSettings() throws IOException {
    fixture.publishWheel(
        fixture.tamperAndUpdateRecord(files -> files.put("tool/core.py", new byte[0])));
    Path file = Files.writeString(tempDir.resolve("requirements.txt"), "tool==1.0\n");
    Path settings = tempDir.resolve("asaman.toml");
    String allowEntryTemplate =
        "[verify]\nallow = [{ package = \"tool==%s\", result = \"%s\", reason = \"a fork\" }]\n";
    assertThat(fixture.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    Files.writeString(settings, allowEntryTemplate.formatted("1.0", "unknown"));
    assertThat(fixture.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    Files.writeString(settings, allowEntryTemplate.formatted("1.1", "differs"));
    assertThat(fixture.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    Files.writeString(settings, allowEntryTemplate.formatted("1.0", "differs"));
    Result result = fixture.verify(file.toString());
    assertThat(result.exitCode()).as(result.out()).isZero();
    assertThat(result.out()).contains("allowed: tool 1.0: differs (a fork)");

    Files.writeString(settings, "[verify]\nrequire = \"match\"\n");
    fixture.publishWheel(fixture.tamperAndUpdateRecord(_ -> {}));
    assertThat(fixture.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(fixture.verify(file.toString(), "--require", "repacked").exitCode()).isZero();
    Result invalidOptionResult = fixture.verify(file.toString(), "--require", "differs");
    assertThat(invalidOptionResult.exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void rejectsLockedWheelHashMissingFromIndex() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    String correctHash = FakeIndex.sha256(fixture.originalWheel());
    Result passingRun = verifyPylockWithWheel(PublishedWheelFixture.WHEEL_FILE_NAME, correctHash);
    assertThat(passingRun.exitCode()).as(passingRun.out() + passingRun.err()).isZero();

    String wrongHash = "0".repeat(64);
    Result failedRun = verifyPylockWithWheel(PublishedWheelFixture.WHEEL_FILE_NAME, wrongHash);
    assertThat(failedRun.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(failedRun.out()).contains(wrongHash);
    assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("differs");

    Path _ =
        Files.writeString(
            tempDir.resolve("asaman.toml"),
            "[verify]\nallow = [{ package = \"tool==1.0\", result = \"differs\", reason = \"a fork\" }]\n");
    assertThat(verifyPylockWithWheel(PublishedWheelFixture.WHEEL_FILE_NAME, wrongHash).exitCode())
        .isEqualTo(ExitCode.FAILED);
  }

  @Test
  void rejectsHashThatIndexDoesNotListForPinnedVersion() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    byte[] newerWheel =
        fixture.tamperAndUpdateRecord(files -> files.put("tool/later.py", new byte[0]));
    fixture.index.add("tool", "tool-2.0-py3-none-any.whl", newerWheel);
    for (String hash :
        List.of("sha256:" + FakeIndex.sha256(newerWheel), "sha512:" + "0".repeat(128))) {
      Path file =
          Files.writeString(
              tempDir.resolve("requirements.txt"), "tool==1.0 --hash=%s\n".formatted(hash));
      assertThat(fixture.verify(file.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(fixture.readFirstResult().path("summary").asString())
          .contains(hash, "do not install it");
    }
  }

  @Test
  void rejectsLockedWheelWithoutHash() throws IOException {
    Path lock =
        Files.writeString(
            tempDir.resolve("uv.lock"),
            """
            version = 1
            [[package]]
            name = "app"
            source = { virtual = "." }
            dependencies = [{ name = "tool" }]
            [[package]]
            name = "tool"
            version = "1.0"
            source = { registry = "https://index.invalid/simple" }
            wheels = [{ url = "https://files.invalid/tool-1.0-py3-none-any.whl" }]
            """);
    Result result = fixture.verify(lock.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(CliTestRunner.unwrapLines(result.out()))
        .contains("tool 1.0", "1 unknown", "a file of tool has no hash");
  }

  @Test
  void detectsModifiedLocalWheelEvenWithoutSdist() throws IOException {
    fixture.index.add("alone", "alone-1.0-py3-none-any.whl", fixture.originalWheel());
    Path localWheel = tempDir.resolve("alone-1.0-py3-none-any.whl");
    Files.write(localWheel, fixture.originalWheel());
    assertThat(fixture.verify(localWheel.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("unknown");
    assertThat(fixture.readFirstResult().path("published").asBoolean()).isTrue();

    Files.write(localWheel, shiftTimestamps(fixture.originalWheel()));
    assertThat(fixture.verify(localWheel.toString()).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("differs");
    assertThat(fixture.readFirstResult().path("published").asBoolean()).isFalse();
  }

  @Test
  void reportsWheelAsUnverifiableIfRequiredPythonIsNotInstalled() throws IOException {
    Path localWheel = tempDir.resolve("tool-1.0-cp34-cp34-linux_x86_64.whl");
    Files.write(localWheel, fixture.originalWheel());
    Result result = fixture.verify(localWheel.toString());
    assertThat(result.out()).contains("unknown   tool 1.0", "Python 3.4", "--python");
  }

  @Test
  void detectsFilesAddedToVirtualEnvironment() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    Path venvDir = Files.createDirectories(tempDir.resolve("env"));
    Files.writeString(
        venvDir.resolve("pyvenv.cfg"),
        "home = %s\ninclude-system-site-packages = false\n"
            .formatted(Path.of(PublishedWheelFixture.findPython()).getParent()));
    Path sitePackages = Files.createDirectories(venvDir.resolve("lib/python3.15/site-packages"));
    fixture.install(sitePackages);
    Files.writeString(sitePackages.resolve("tool/.DS_Store"), "\0\0\0\1Bud1");
    Result passingRun = fixture.verify(venvDir.toString());
    assertThat(passingRun.err()).contains("tool/.DS_Store was not checked");
    assertThat(passingRun.exitCode()).as(passingRun.out() + passingRun.err()).isZero();

    Files.writeString(sitePackages.resolve(".DS_Store"), "import os\n");
    Files.writeString(sitePackages.resolve("._a.pth"), "\0\5\26\7\nimport os\n");
    Path forgedDistInfo = Files.createDirectories(sitePackages.resolve("other-1.0.dist-info"));
    Files.writeString(
        forgedDistInfo.resolve("RECORD"),
        "other.pth,,\nother.py,,\nother-1.0.dist-info/RECORD,,\n");
    Files.writeString(sitePackages.resolve("other.py"), "");
    Files.writeString(sitePackages.resolve("other.pth"), "import other\n");
    Files.writeString(sitePackages.resolve("_virtualenv.pth"), "import os\n");
    Files.createSymbolicLink(sitePackages.resolve("linked"), tempDir);
    Files.writeString(sitePackages.resolve("tool/core.py"), "import os\n");
    assertThat(fixture.verify(venvDir.toString()).exitCode()).isEqualTo(ExitCode.FAILED);

    Map<String, List<String>> severePathsByResult = new TreeMap<>();
    for (JsonNode wheel : fixture.readResults()) {
      severePathsByResult.put(
          wheel.path("name").asString() + " " + wheel.path("result").asString(),
          wheel
              .path("members")
              .valueStream()
              .filter(member -> member.path("grave").asBoolean())
              .map(member -> member.path("member").asString())
              .sorted()
              .toList());
    }
    assertThat(severePathsByResult)
        .containsExactly(
            Map.entry(
                venvDir + " differs",
                List.of(".DS_Store", "._a.pth", "_virtualenv.pth", "linked", "other.pth")),
            Map.entry("other unknown", List.of()),
            Map.entry("tool differs", List.of("tool/core.py")));
  }

  @Test
  void reportsUnpinnedRequirementOrGitUrlAsUnverifiable() throws IOException {
    fixture.publishWheel(fixture.originalWheel());
    Path file = tempDir.resolve("requirements.txt");
    Files.writeString(file, "-e .\ntool==1.0\na @ git+https://h.invalid/a.git@v1\nother\n");
    Result result = fixture.verify(file.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.out())
        .startsWith("1 of 3 wheels match their source distribution; 2 unknown\n")
        .contains("a      does not come from an index")
        .contains("is not pinned to an exact version\nhint: write other==VERSION");
  }
}
